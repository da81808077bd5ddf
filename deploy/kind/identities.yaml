# Of node-0's operator. PoCL makes the CPU an OpenCL device.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: pocl}
spec:
  release: node-0
  openCL: {}
  tolerations: [{key: opencl}]
  warmUpSeconds: 10
  initialize: {resources: {requests: {cpu: 10m, memory: 384Mi}}}
  prove: {resources: {requests: {cpu: 10m, memory: 384Mi}}}
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm}
spec: {release: node-0, pool: pocl, replicas: 1, units: 2}
