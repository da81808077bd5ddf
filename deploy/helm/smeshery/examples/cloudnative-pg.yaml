# Postgres for datacenter.yaml, with CloudNativePG 1.26 or later and its Barman Cloud plugin. Replace the two
# variables, as docs/operations/production.md does. It creates the Service db-rw, and the Secrets db-superuser and db-ca.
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
    initdb: {database: smeshery, dataChecksums: true}
  plugins:
    - name: barman-cloud.cloudnative-pg.io
      isWALArchiver: true
      parameters: {barmanObjectName: db, serverName: archive-1}
---
apiVersion: barmancloud.cnpg.io/v1
kind: ObjectStore
metadata: {name: db}
spec:
  retentionPolicy: 14d
  configuration:
    destinationPath: s3://${BUCKET}/postgres
    endpointURL: ${S3_ENDPOINT}
    s3Credentials:
      accessKeyId: {name: bucket, key: id}
      secretAccessKey: {name: bucket, key: secret}
      region: {name: bucket, key: region}
    wal: {compression: gzip}
---
# A full backup now, and each Sunday at 03:00. In between, the archive of the write-ahead log has every change.
apiVersion: postgresql.cnpg.io/v1
kind: ScheduledBackup
metadata: {name: db}
spec:
  cluster: {name: db}
  schedule: "0 0 3 * * 0"
  immediate: true
  method: plugin
  pluginConfiguration: {name: barman-cloud.cloudnative-pg.io}
