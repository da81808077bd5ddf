{{- $h := .Values.webhook }}
{{- if and (or $h.secret $h.heartbeatSecret) .Values.networkPolicy.enabled (eq .Values.mode "split") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "webhook") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ include "smeshery.selector" (dict "root" .) | fromYaml | toJson }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [api-gateway]}]
  policyTypes: [Egress]
  egress: {{ toJson $h.egress }}
{{- end }}
