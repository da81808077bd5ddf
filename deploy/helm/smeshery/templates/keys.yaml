{{- if eq .Values.mode "split" }}
{{- $c := dict "root" . "name" "keys" "keep" true "w" .Values.services.activation }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec: {{- include "smeshery.claim" $c | nindent 2 }}
{{- end }}
