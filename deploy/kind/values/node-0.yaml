# As in a datacenter.
shape: split
api:
  service: {type: NodePort, nodePort: 30092, jsonNodePort: 30070}
config: {smeshery: {lease-ttl: 10s}}
operator: {enabled: true, interval: 1s, resources: {requests: {cpu: 5m}}}
