{{- if include "smeshery.checkpointFile" . }}
{{- $c := dict "root" . "name" "checkpoint" "w" .Values.networkServices.bootstrap.checkpoint }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "smeshery.metadata" $c | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec: {{- include "smeshery.claim" $c | nindent 2 }}
{{- end }}
