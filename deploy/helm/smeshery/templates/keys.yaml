{{- if eq .Values.mode "split" }}
{{- $c := dict "root" . "name" "keys" "w" .Values.services.activation }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "smeshery.metadata" $c | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec: {{- include "smeshery.claim" $c | nindent 2 }}
{{- end }}
