# As in the chart's examples/datacenter.yaml.
postgres: {url: "postgres://db-rw:5432/smeshery", ownerSecret: db-app, caSecret: db-ca}
nats: {url: "nats://nats:4222", keySecret: nats-keys, streamReplicas: 3}
identities: {count: 0}
console: {tokenSecret: "", service: {type: ClusterIP, nodePort: 0}}
networkServices: {poets: {instances: {main: {}}}}
services: {post-worker: {replicas: 0}, activation: {tolerations: [{key: opencl}]}}
