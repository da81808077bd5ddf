# A node of mainnet with external servers and GPUs. Add your coinbase.
mode: split
image: {registry: registry.example/spacemesh}
identities: {count: 200, units: 16}

# The servers of cloudnative-pg.yaml and nats-values.yaml.
postgres:
  url: postgres://db-rw:5432/smeshery
  ownerSecret: db-app
  caSecret: db-ca
nats:
  url: nats://nats:4222
  keySecret: nats-keys
  streamReplicas: 3

services:
  post-worker: {replicas: 0}
workerPools:
  nvidia:
    replicas: 16
    storage: 16Ti
    storageClass: local-disks
    openclProvider: 0
    runtimeClassName: nvidia
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
    resources:
      requests: {cpu: 8, memory: 4Gi}
      limits: {nvidia.com/gpu: 1}

p2p:
  service: {type: LoadBalancer}
  advertise: [/dns4/peer-0.example/tcp/7513, /dns4/peer-1.example/tcp/7513]

serviceMonitor: {enabled: true}
