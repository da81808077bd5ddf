# For the node of the guide to production, after the values of a small node.
backup: {interval: 1m}
services:
  # One replica is on each server.
  activation: {replicas: 2, tolerations: [{key: opencl}]}
config:
  # As the identities have it on mainnet.
  smeshery: {lease-ttl: 15s}
  p2p: {min-peers: 2}
