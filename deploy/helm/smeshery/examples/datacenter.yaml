# A node with external servers. Put the values.yaml of your network before this file, and add your coinbase.
# The node's disks, GPUs and identities are in farm.yaml.
mode: split
image: {registry: registry.example/spacemesh}
operator: {enabled: true}
identities: {count: 0}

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

p2p:
  service: {type: LoadBalancer}
  advertise: [/dns4/peer-0.example/tcp/7513, /dns4/peer-1.example/tcp/7513]

serviceMonitor: {enabled: true}
