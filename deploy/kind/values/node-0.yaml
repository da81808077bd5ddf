# As in a datacenter.
mode: split
api:
  service: {type: NodePort, nodePort: 30092, jsonNodePort: 30070}
operator: {enabled: true, interval: 1s, resources: {requests: {cpu: 5m}}}
identities: {units: 2}
# As an external server, it outlives upgrades.
nats: {restartOnUpgrade: false}
config:
  smeshery:
    poet-schedules:
      - {name: late, phase-shift: 70s, cycle-gap: 60s, poet-servers: [{address: "http://late-poet:10010"}]}
# These have no volume, and a replica on each Kubernetes node.
services:
  consensus: {tolerations: [{key: opencl}]}
  state: {tolerations: [{key: opencl}]}
