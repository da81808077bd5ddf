apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}-rules
  labels: {{ toJson .Values.ruleLabels }}
spec: {{- .Files.Get "rules/smeshery.rules.yml" | nindent 2 }}
{{- range $path, $_ := .Files.Glob "dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-{{ base $path | trimSuffix ".json" }}
  labels: {{ toJson $.Values.dashboardLabels }}
data:
  smeshery-{{ base $path }}: {{ $.Files.Get $path | toJson }}
{{- end }}
