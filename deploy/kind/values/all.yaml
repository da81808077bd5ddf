# Small enough for two cores, of which Kubernetes requests one.
image: {pullPolicy: Never}
identities: {units: 4}
single: {storage: 4Gi, resources: {requests: {cpu: 70m}}}
networkPolicy:
  metricsFrom: [{podSelector: {matchLabels: {app: prometheus}}}]
config: {smeshery: {lease-ttl: 8s}}
