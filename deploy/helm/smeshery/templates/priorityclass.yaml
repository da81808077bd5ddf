{{- if not .Values.priorityClassName }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "smeshery.priorityClass" . }}
  labels: {{- include "smeshery.selector" (dict "root" .) | nindent 4 }}
value: 1000
description: Services that miss layers when they are evicted.
{{- end }}
