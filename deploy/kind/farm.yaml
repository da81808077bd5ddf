# Of node-0's operator. The tainted Kubernetes node has PoCL as its OpenCL device, and the other one has the disks.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: pocl, namespace: smeshery}
spec:
  release: node-0
  gpu:
    nodeSelector: {opencl: pocl}
    tolerations: [{key: opencl}]
  k2pow:
    workers: 1
    warmUpSeconds: 10
    nodeSelector: {opencl: pocl}
    tolerations: [{key: opencl}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: a, namespace: smeshery-node-0-workers}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: b, namespace: smeshery-node-0-workers}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
# With claims, as in a cluster that forbids hostPath. The mounted disks are left to the tutorial.
apiVersion: smeshery.io/v1alpha1
kind: StoragePool
metadata: {name: rack, namespace: smeshery}
spec:
  release: node-0
  claims: [{name: a}, {name: b}]
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm, namespace: smeshery}
spec: {release: node-0, replicas: 1, units: 2}
---
# On the network's second schedule, whose PoET has a later phase.
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: late, namespace: smeshery}
spec: {release: node-0, replicas: 1, units: 2, schedule: late}
