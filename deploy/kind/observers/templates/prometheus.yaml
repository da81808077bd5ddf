apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus}
data:
  rules.yml: {{ toJson .Values.rules }}
  prometheus.yml: |
    global: {scrape_interval: 15s, evaluation_interval: 30s}
    rule_files: [rules.yml]
    # DNS lists the pods of each headless Service, so that Prometheus needs no permissions.
    scrape_configs:
      {{- range .Values.scraped }}
      - job_name: {{ .service }}
        dns_sd_configs: [{names: [_metrics._tcp.{{ .service }}.svc.cluster.local.], refresh_interval: 15s}]
        relabel_configs:
          - {target_label: network, replacement: {{ .network }}}
          {{- with .networkService }}
          - {target_label: network_service, replacement: {{ . }}}
          {{- end }}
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
      annotations: {checksum/config: {{ list .Values.rules .Values.scraped | toJson | sha256sum | quote }}}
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
