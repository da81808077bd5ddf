# As in a datacenter.
mode: split
replicaCount: 2
api:
  service: {type: NodePort, nodePort: 30092, jsonNodePort: 30070}
console: {tokenSecret: console, service: {type: NodePort, nodePort: 30088}}
operator: {enabled: true, hostDirectories: []}
identities: {count: 1}
# Requests are also shares of a busy machine. What a proposal needs must not starve while an upgrade starts other pods.
postgres: {server: {resources: {requests: {cpu: 200m}}}}
nats:
  server: {resources: {requests: {cpu: 40m}}}
  # As an external server, it outlives upgrades.
  restartOnUpgrade: false
services:
  gossip: {resources: {requests: {cpu: 20m}}}
  activation: {resources: {requests: {cpu: 50m}}}
  # These have no volume, and a replica on each Kubernetes node.
  consensus: {tolerations: [{key: opencl}], resources: {requests: {cpu: 50m}}}
  state: {tolerations: [{key: opencl}], resources: {requests: {cpu: 20m}}}
