{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "smeshery.metadata" (dict "root" . "name" "metrics") | nindent 2 }}
    {{- range $key, $value := .Values.serviceMonitor.labels }}
    {{- if not (hasKey ($.Values.commonLabels | default dict) $key) }}{{ dict $key $value | toYaml | nindent 4 }}{{ end }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "smeshery.selector" (dict "root" .) | nindent 6 }}
  endpoints:
    - port: metrics
      interval: 15s
      honorLabels: true
      {{- /* Alerts and dashboards take all targets with the same value for one node. */}}
      {{- $node := print .Release.Namespace "/" .Release.Name }}
      relabelings:
        - {action: replace, targetLabel: network, replacement: {{ $node }}}
        {{- /* For the alert NetworkServiceMissing. */}}
        - {action: replace, targetLabel: network_service, sourceLabels: [__meta_kubernetes_service_label_smeshery_io_network_service]}
        {{- /* A bootnode is another node. */}}
        - {action: replace, targetLabel: network, sourceLabels: [network_service], regex: (bootnode-.+), replacement: "{{ $node }}-$1"}
{{- end }}
