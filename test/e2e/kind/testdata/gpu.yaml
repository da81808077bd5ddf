# The pools of TestGPU. Only the second Kubernetes node has the label and the device for the GPU workers.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: gpus, namespace: rented}
spec:
  release: node
  gpu:
    minMemory: 64Mi
    nodeSelector: {opencl: pocl}
    tolerations: [{key: opencl}]
    securityContext: {supplementalGroups: [44, 992]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: a, namespace: rented-node-workers}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: smeshery.io/v1alpha1
kind: StoragePool
metadata: {name: rack, namespace: rented}
spec:
  release: node
  claims: [{name: a}]
