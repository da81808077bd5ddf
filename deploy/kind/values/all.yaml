# Small enough for two cores, of which Kubernetes requests one.
image: {pullPolicy: Never}
identities: {units: 2}
single: {storage: 4Gi, resources: {requests: {cpu: 70m}}}
networkPolicy:
  metricsFrom: [{podSelector: {matchLabels: {app: prometheus}}}]
