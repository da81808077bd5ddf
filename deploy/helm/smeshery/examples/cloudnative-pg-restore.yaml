# Replaces the lost Cluster of cloudnative-pg.yaml from its backups: see "Restoring Postgres" in
# docs/operations/kubernetes-restore.md. Each Cluster needs a new archive, so raise all three numbers to restore again.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: db
  # Deleting the cluster deletes its volumes. With these annotations, Helm, Argo CD and Flux never do that.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  instances: 3
  # The loss of a machine with two of them would stop all commits.
  affinity: {podAntiAffinityType: required}
  storage: {size: 256Gi}
  # Only a superuser can create the trigger that keeps a compromised service from blocking signatures.
  enableSuperuserAccess: true
  postgresql:
    # A failover must not lose signing records: without a standby, commits wait.
    synchronous: {method: any, number: 1, dataDurability: required}
    parameters: {max_connections: "400", huge_pages: "off", wal_compression: zstd, checkpoint_timeout: 30min}
  bootstrap:
    recovery: {source: lost, database: smeshery}
  externalClusters:
    - name: lost
      plugin:
        name: barman-cloud.cloudnative-pg.io
        parameters: {barmanObjectName: db, serverName: archive-1}
  plugins:
    - name: barman-cloud.cloudnative-pg.io
      isWALArchiver: true
      parameters: {barmanObjectName: db, serverName: archive-2}
---
# The new archive is useless without a full backup, so this one does not wait for the schedule.
apiVersion: postgresql.cnpg.io/v1
kind: Backup
metadata: {name: archive-2}
spec:
  cluster: {name: db}
  method: plugin
  pluginConfiguration: {name: barman-cloud.cloudnative-pg.io}
