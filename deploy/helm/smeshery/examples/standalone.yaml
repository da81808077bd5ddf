# For trying: a whole network in one pod, with rewards after two minutes.
network: standalone
coinbase: standalone1qqqqqqp3qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqvqtwcg # an account without a key
identities: {units: 1}
single: {storage: 4Gi, resources: {requests: {cpu: 100m, memory: 640Mi, ephemeral-storage: 16Mi}}}
