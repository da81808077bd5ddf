# For `kubectl apply`, beside a release "node" with the operator: 200 identities, initialized on NVIDIA's GPUs.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: gpu}
spec:
  release: node
  tolerations: [{key: nvidia.com/gpu, operator: Exists}]
  openCL: {minMemory: 4Gi}
  initialize:
    runtimeClassName: nvidia
    resources: {requests: {cpu: 1, memory: 3Gi}, limits: {nvidia.com/gpu: 1}}
  prove:
    resources: {requests: {cpu: 4, memory: 3Gi}}
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm}
spec:
  release: node
  pool: gpu
  replicas: 200
  units: 16
  volume: {storageClass: local-disks}
