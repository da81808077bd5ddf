{{- if .Values.grafana }}
apiVersion: v1
kind: ConfigMap
metadata: {name: grafana}
data:
  datasource.yaml: |
    apiVersion: 1
    datasources: [{name: Prometheus, type: prometheus, access: proxy, url: "http://prometheus:9090", isDefault: true}]
  provider.yaml: |
    apiVersion: 1
    providers: [{name: smeshery, type: file, options: {path: /dashboards}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: dashboards}
data:
  {{- range $name, $json := .Values.dashboards }}
  {{ $name }}.json: {{ toJson $json }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: grafana}
spec:
  type: NodePort
  selector: {app: grafana}
  ports: [{port: 3000, nodePort: 30030}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: grafana}
spec:
  selector: {matchLabels: {app: grafana}}
  template:
    metadata: {labels: {app: grafana}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsUser: 472}
      containers:
        - name: grafana
          image: {{ .Values.grafana }}
          env:
            - {name: GF_AUTH_ANONYMOUS_ENABLED, value: "true"}
            - {name: GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION, value: "true"}
            - {name: GF_ANALYTICS_REPORTING_ENABLED, value: "false"}
            - {name: GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH, value: /dashboards/overview.json}
          securityContext: {{ include "restricted" . }}
          resources: {requests: {cpu: 5m}}
          volumeMounts:
            - {name: config, mountPath: /etc/grafana/provisioning/datasources/smeshery.yaml, subPath: datasource.yaml}
            - {name: config, mountPath: /etc/grafana/provisioning/dashboards/smeshery.yaml, subPath: provider.yaml}
            - {name: dashboards, mountPath: /dashboards}
      volumes: [{name: config, configMap: {name: grafana}}, {name: dashboards, configMap: {name: dashboards}}]
{{- end }}
