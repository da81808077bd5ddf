# NATS for datacenter.yaml, as values of the NATS chart. Servers with these settings have run, but not that chart.
#   smeshery config generate nats-accounts nats-keys > accounts.conf
#   kubectl create secret generic nats-keys --from-file=nats-keys
#   kubectl create configmap nats-accounts --from-file=accounts.conf
#   helm install nats nats/nats -f nats-values.yaml
config:
  cluster: {enabled: true, replicas: 3}
  jetstream:
    enabled: true
    fileStore: {pvc: {size: 4Gi}}
    memoryStore: {enabled: true, maxSize: 256Mi}
  merge:
    $include: ../nats-accounts/accounts.conf
    max_pending: << 256MB >>
    max_subscriptions: 1024
    ping_interval: 2s
    ping_max: 2
podTemplate:
  topologySpreadConstraints:
    kubernetes.io/hostname: {maxSkew: 1, whenUnsatisfiable: DoNotSchedule}
  merge:
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
  patch: [{op: add, path: /spec/volumes/-, value: {name: accounts, configMap: {name: nats-accounts}}}]
container:
  merge: &restricted
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  patch: [{op: add, path: /volumeMounts/-, value: {name: accounts, mountPath: /etc/nats-accounts}}]
reloader: {merge: *restricted}
natsBox: {enabled: false}
