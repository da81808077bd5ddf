# With the services of the network.
networkServices:
  poets:
    instances:
      main: {service: {type: NodePort, nodePort: 30010}}
