# As in the chart's examples/datacenter.yaml.
postgres: {url: "postgres://db-rw:5432/smeshery", ownerSecret: db-app, caSecret: db-ca}
nats: {url: "nats://nats:4222", keySecret: nats-keys, streamReplicas: 3}
identities: {count: 0}
console: {tokenSecret: "", service: {type: ClusterIP, nodePort: 0}}
networkServices: {poets: {instances: {main: {}}}}
services: {post-worker: {replicas: 0}, activation: {tolerations: [{key: opencl}]}}
# Mainnet's leases, and the shortest layers that outlast them.
config:
  smeshery: {lease-ttl: 0s}
  main: {layer-duration: 30s, layers-per-epoch: 3, atx-grade-delay: 1s}
  poet: {phase-shift: 55s, cycle-gap: 55s, grace-period: 45s}
  hare3: {preround-delay: 14s, round-duration: 500ms, iterations-limit: 3}
  beacon: {beacon-rounds-number: 0}
