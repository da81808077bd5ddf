# As in a datacenter.
shape: split
api:
  service: {type: NodePort, nodePort: 30092, jsonNodePort: 30070}
