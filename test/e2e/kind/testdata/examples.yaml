# What the tests change in the chart's examples, as merge patches by kind. They leave out the objects of other kinds.
Cluster:
  spec:
    instances: 2
    affinity: {podAntiAffinityType: preferred}
    imageName: cloudnative-pg:15
    resources: {requests: {cpu: 60m}}
    plugins: null
    # That image lacks LLVM, which a query of pg_rewind would need.
    postgresql: {parameters: {jit: "off"}}
    smartShutdownTimeout: 1
StoragePool:
  spec:
    tolerations: [{key: opencl}]
WorkerPool:
  spec:
    gpu:
      minMemory: null
      runtimeClassName: null
      resources: null
      nodeSelector: null
      tolerations: [{key: opencl}]
    k2pow: null
IdentitySet:
  spec: {units: 2, replicas: 2}
