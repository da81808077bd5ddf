# Three servers with the names and settings of the chart's examples/nats-values.yaml. The script sets the tag.
apiVersion: v1
kind: ConfigMap
metadata: {name: nats-config}
data:
  nats.conf: |
    include ../nats-accounts/accounts.conf
    server_name: $SERVER_NAME
    http_port: 8222
    max_pending: 256MB
    ping_interval: "2s"
    ping_max: 2
    jetstream { store_dir: /data, max_file_store: 4GB, max_memory_store: 256MB }
    cluster {
      name: nats, port: 6222, no_advertise: true
      routes: ["nats://nats-0.nats-headless:6222", "nats://nats-1.nats-headless:6222", "nats://nats-2.nats-headless:6222"]
    }
---
apiVersion: v1
kind: Service
metadata: {name: nats}
spec: {selector: {app: nats}, ports: [{port: 4222}]}
---
apiVersion: v1
kind: Service
metadata: {name: nats-headless}
spec: {selector: {app: nats}, clusterIP: None, publishNotReadyAddresses: true}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: nats}
spec:
  replicas: 3
  serviceName: nats-headless
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: nats}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}
  template:
    metadata: {labels: {app: nats}}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: nats
          image: smeshery:TAG
          args: [run, nats-server, /etc/nats-config/nats.conf]
          env: [{name: SERVER_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          resources: {requests: {cpu: 20m}}
          readinessProbe: {httpGet: {path: "/healthz?js-server-only=true", port: 8222}, timeoutSeconds: 5}
          securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
          volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /etc/nats-config}, {name: accounts, mountPath: /etc/nats-accounts}]
      volumes: [{name: config, configMap: {name: nats-config}}, {name: accounts, configMap: {name: nats-accounts}}]
