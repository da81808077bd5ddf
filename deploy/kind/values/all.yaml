# A node that is small enough for two cores, of which Kubernetes requests one.
replicaCount: 1
resources: {requests: {cpu: 10m, memory: 64Mi, ephemeral-storage: 16Mi}}
single: {storage: 4Gi, resources: {requests: {cpu: 40m, memory: 640Mi}}}
services:
  consensus: {resources: {requests: {cpu: 25m}}}
  activation: {resources: {requests: {cpu: 25m, memory: 384Mi}}}
postgres: {server: {resources: {requests: {cpu: 80m, memory: 256Mi}}}}
operator: {interval: 1s}
networkPolicy:
  metricsFrom: [{podSelector: {matchLabels: {app: prometheus}}}]
config: {smeshery: {lease-ttl: 8s}}
