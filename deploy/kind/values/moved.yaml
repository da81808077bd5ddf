# The node of the scenarios import and checkpoint: one small replica of everything, in what the other nodes leave of two cores.
mode: split
identities: {count: 0}
operator: {enabled: true, replicas: 1, interval: 1s, resources: {requests: {cpu: 5m}}}
services:
  gossip: {replicas: 1, resources: {requests: {cpu: 5m}}}
  consensus: {replicas: 1, resources: {requests: {cpu: 5m}}}
  state: {replicas: 1, resources: {requests: {cpu: 5m}}}
  activation: {replicas: 1, resources: {requests: {cpu: 20m}}}
  api-gateway: {replicas: 1}
  bootstrap: {replicas: 1, resources: {requests: {cpu: 5m, memory: 64Mi}}}
  post-worker: {replicas: 0}
postgres: {server: {resources: {requests: {cpu: 40m}}}}
nats: {server: {resources: {requests: {cpu: 10m}}}}
