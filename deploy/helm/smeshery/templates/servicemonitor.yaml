{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "smeshery.metadata" (dict "root" . "name" "metrics") | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "smeshery.selector" (dict "root" .) | nindent 6 }}
  endpoints:
    - port: metrics
      interval: 15s
      honorLabels: true
      {{- /* Alerts and dashboards take all targets with the same value for one node. */}}
      relabelings: [{action: replace, targetLabel: network, replacement: {{ .Release.Namespace }}/{{ .Release.Name }}}]
{{- end }}
