# Of node-0's operator. The tainted Kubernetes node has PoCL as its OpenCL device, and the other one has the disks.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: pocl}
spec:
  release: node-0
  gpu:
    tolerations: [{key: opencl}]
    resources: {requests: {cpu: 50m, memory: 384Mi}}
  k2pow:
    workers: 1
    warmUpSeconds: 10
    nodeSelector: {kubernetes.io/hostname: smeshery-worker}
    tolerations: [{key: opencl}]
    resources: {requests: {cpu: 10m, memory: 384Mi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: farm-a-data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: farm-b-data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: smeshery.io/v1alpha1
kind: StorageWorker
metadata: {name: rack}
spec:
  release: node-0
  disks: [{name: a, claim: farm-a-data}, {name: b, claim: farm-b-data}]
  resources: {requests: {cpu: 15m, memory: 384Mi}}
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm}
spec: {release: node-0, replicas: 1, units: 2, placement: rack}
