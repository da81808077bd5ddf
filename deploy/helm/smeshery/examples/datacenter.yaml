# A highly available node for a farm, as docs/operations/production.md installs it. Its disks, GPUs and identities are
# in farm.yaml.
mode: split
operator: {enabled: true}
nats: {server: {replicas: 3}}
services:
  activation:
    # Local volumes would keep two replicas on one machine for ever, so the chart's preference is not enough.
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {smeshery.io/keys: copy}}}
# The cluster of cloudnative-pg.yaml. Only migrations and the toolbox log in as the owner.
postgres:
  url: postgres://db-rw:5432/smeshery
  owner: postgres
  ownerSecret: db-superuser
  caSecret: db-ca
serviceMonitor: {enabled: true}
