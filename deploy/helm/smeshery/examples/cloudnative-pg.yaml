# Postgres for datacenter.yaml, with CloudNativePG 1.25 or later: kubectl apply -f cloudnative-pg.yaml
# It creates the Service db-rw, and the Secrets db-app and db-ca. The node follows the renewals of db-ca by itself.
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
  storage: {size: 256Gi}
  bootstrap:
    initdb:
      database: smeshery
      owner: smeshery
      dataChecksums: true
  managed:
    roles: [{name: smeshery, login: true, createrole: true}]
  postgresql:
    # A failover must not lose signing records: without a standby, commits wait.
    synchronous: {method: any, number: 1, dataDurability: required}
    parameters: {max_connections: "400", huge_pages: "off", wal_compression: zstd, checkpoint_timeout: 30min}
