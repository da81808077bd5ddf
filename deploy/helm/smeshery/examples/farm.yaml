# A farm of any size, for `kubectl apply` beside a release "node" with the operator.
apiVersion: smeshery.io/v1alpha1
kind: StoragePool
metadata: {name: disks}
spec:
  release: node
  nodeSelector: {smeshery.io/storage: "true"}
  # Each file system that is mounted below it is a disk, and must belong to user 65532. With SELinux, mount it
  # with the option context=system_u:object_r:container_file_t:s0.
  directory: /mnt/smeshery
---
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: gpus}
spec:
  release: node
  # For GKE and for other vendors, see gpu-nvidia.yaml, gpu-amd.yaml and gpu-intel.yaml.
  gpu:
    minMemory: 4Gi
    runtimeClassName: nvidia
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
    # A server runs one worker, so this is the number of GPUs in each of your servers.
    resources: {requests: {cpu: 1, memory: 1Gi}, limits: {nvidia.com/gpu: 8}}
  # Optional: the cores of the GPU servers help in each cycle gap.
  k2pow:
    workers: 2
    nodeSelector: {nvidia.com/gpu.present: "true"}
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm}
spec:
  release: node
  units: 16
  # As many identities as the disks can hold and prove in time, but no more than replicas.
  fill: true
  replicas: 10000
  # It divides each disk among the node's PoET schedules.
  schedule: auto
