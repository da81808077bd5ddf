# The bootnode, with the PoET.
p2p: {keySecret: bootnode}
poet:
  service: {type: NodePort, nodePort: 30010}
