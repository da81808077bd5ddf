{{- /* The chart of cert-manager has these values in prometheus.servicemonitor. */}}
{{- $monitor := mergeOverwrite (deepCopy .Values.serviceMonitor) ((.Values.prometheus).servicemonitor | default dict) }}
{{- if $monitor.enabled }}
{{- $namespace := include "smeshery.namespace" . }}
{{- $c := merge (dict "root" . "name" "metrics" "namespace" ($monitor.namespace | default $namespace)) (pick $monitor "labels" "annotations") }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  namespaceSelector: {matchNames: [{{ quote $namespace }}{{ if .Values.operator.enabled }}, {{ include "smeshery.workerNamespace" . | quote }}{{ end }}]}
  selector:
    matchLabels: {{- include "smeshery.selector" (dict "root" .) | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ $monitor.interval }}
      {{- with $monitor.scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
      honorLabels: true
      {{- /* Alerts and dashboards take all targets with the same value for one node. */}}
      {{- $node := print $namespace "/" .Release.Name }}
      relabelings:
        - {action: replace, targetLabel: network, replacement: {{ $node }}}
        {{- /* For the alert NetworkServiceMissing. */}}
        - {action: replace, targetLabel: network_service, sourceLabels: [__meta_kubernetes_service_label_smeshery_io_network_service]}
        {{- /* A bootnode is another node. */}}
        - {action: replace, targetLabel: network, sourceLabels: [network_service], regex: (bootnode-.+), replacement: "{{ $node }}-$1"}
      {{- if eq .Values.mode "split" }}
      {{- /* For the alert DatabaseVolumeLow. The host of CloudNativePG is CLUSTER-rw, or begins with CLUSTER-rw.NAMESPACE. */}}
      {{- $host := regexFind "//[^:/,?]+" .Values.postgres.url | trimPrefix "//" | default (print (include "smeshery.fullname" .) "-postgres") }}
      {{- $names := append (splitList "." $host) $namespace }}
      {{- $cluster := first $names | trimSuffix "-rw" }}
      {{- $postgres := print (index $names 1) "/" $cluster }}
      metricRelabelings:
        - action: replace
          sourceLabels: [__name__, network]
          regex: {{ print "smeshery_build_info;" $node | quote }}
          targetLabel: postgres
          replacement: {{ quote $postgres }}
{{- if hasSuffix "-rw" (first $names) }}
---
{{- /* For the alert DatabaseNotBackedUp. The Services of CloudNativePG have no port for metrics. */}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  namespaceSelector: {matchNames: [{{ index $names 1 | quote }}]}
  selector:
    matchLabels: {cnpg.io/cluster: {{ quote $cluster }}, cnpg.io/podRole: instance}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $monitor.interval }}
      relabelings:
        - {action: replace, targetLabel: postgres, replacement: {{ quote $postgres }}}
{{- end }}
      {{- end }}
{{- end }}
