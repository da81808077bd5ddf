apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus}
data:
  rules.yml: {{ toJson .Values.rules }}
  prometheus.yml: |
    global: {scrape_interval: 15s, evaluation_interval: 30s}
    rule_files: [rules.yml]
    scrape_configs:
      {{- range (fromJson .Values.plan).nodes }}
      - job_name: {{ .name }}
        dns_sd_configs: [{names: [_metrics._tcp.{{ .name }}-metrics.{{ $.Release.Namespace }}.svc.cluster.local.]}]
        relabel_configs: [{target_label: network, replacement: {{ .name }}}]
      {{- end }}
{{- range (fromJson .Values.plan).nodes }}
---
# DNS lists the pods with metrics, so that Prometheus needs no permissions.
apiVersion: v1
kind: Service
metadata: {name: {{ .name }}-metrics}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/instance: {{ .name }}}
  ports: [{name: metrics, port: 9090, targetPort: metrics}]
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: prometheus}
spec:
  type: NodePort
  selector: {app: prometheus}
  ports: [{port: 9090, nodePort: 30090}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prometheus}
spec:
  selector: {matchLabels: {app: prometheus}}
  template:
    metadata:
      labels: {app: prometheus}
      annotations: {checksum/rules: {{ sha256sum .Values.rules | quote }}}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: prometheus
          image: smeshery-prometheus:kind
          args: [--config.file=/config/prometheus.yml, --storage.tsdb.path=/data]
          securityContext: {{ include "restricted" . }}
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /config}]
      volumes: [{name: data, emptyDir: {}}, {name: config, configMap: {name: prometheus}}]
