# Small enough for two cores, of which Kubernetes requests one.
image: {pullPolicy: Never}
identities: {units: 4}
single: {storage: 4Gi, resources: {requests: {cpu: 64m, memory: 640Mi, ephemeral-storage: 16Mi}}}
services:
  gossip: {resources: {requests: {cpu: 20m, memory: 64Mi, ephemeral-storage: 16Mi}}}
  consensus: {resources: {requests: {cpu: 50m, memory: 64Mi}}}
  state: {resources: {requests: {cpu: 20m, memory: 64Mi}}}
  activation: {resources: {requests: {cpu: 50m, memory: 384Mi}}}
  api-gateway: {resources: {requests: {cpu: 10m, memory: 64Mi}}}
  post-worker: {resources: {requests: {cpu: 10m}}}
networkServices:
  bootnodes: {storage: 4Gi, resources: {requests: {cpu: 15m, memory: 384Mi}}}
  poets: {storage: 4Gi, resources: {requests: {cpu: 20m, memory: 128Mi}}}
  certifier: {replicas: 1, resources: {requests: {cpu: 5m, memory: 256Mi}}}
postgres: {server: {resources: {requests: {cpu: 200m, memory: 256Mi}}}}
nats: {server: {resources: {requests: {cpu: 20m, memory: 64Mi}}}}
networkPolicy:
  metricsFrom: [{podSelector: {matchLabels: {app: prometheus}}}]
config: {smeshery: {lease-ttl: 8s}}
