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
