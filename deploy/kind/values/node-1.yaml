# With the services of the network. In the tests it has most of the weight, so that the other nodes can fail.
identities: {units: 16}
single: {resources: {requests: {cpu: 120m}}}
networkServices:
  poets:
    instances:
      main: {service: {type: NodePort, nodePort: 30010}}
