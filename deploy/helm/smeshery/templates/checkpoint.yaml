{{- if include "smeshery.checkpointFile" . }}
{{- $c := dict "root" . "name" "checkpoint" "keep" true "w" .Values.networkServices.bootstrap.checkpoint }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec: {{- include "smeshery.claim" $c | nindent 2 }}
{{- end }}
