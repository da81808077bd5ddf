{{- if not .Values.priorityClassName }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {{- include "smeshery.metadata" (dict "root" . "objectName" (include "smeshery.clusterName" .) "namespace" "") | nindent 2 }}
value: 1000
description: Services that miss layers when they are evicted.
{{- end }}
