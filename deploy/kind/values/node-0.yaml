# As in a datacenter.
mode: split
replicaCount: 2
api:
  service: {type: NodePort, nodePort: 30092, jsonNodePort: 30070}
console: {tokenSecret: console, service: {type: NodePort, nodePort: 30088}}
operator: {enabled: true, hostDirectories: []}
identities: {count: 1}
# As an external server, it outlives upgrades.
nats: {restartOnUpgrade: false}
# These have no volume, and a replica on each Kubernetes node.
services:
  consensus: {tolerations: [{key: opencl}]}
  state: {tolerations: [{key: opencl}]}
