{{- $c := .Values.console }}
{{- if include "smeshery.consolePublished" . }}
{{- if and (ne $c.service.type "ClusterIP") (or $c.proxy.networks (not $c.tokenSecret)) }}
  {{- fail (printf "console.service.type: %s requires console.tokenSecret, and no console.proxy" $c.service.type) }}
{{- end }}
{{- if eq (empty $c.tokenSecret) (empty $c.proxy.networks) }}
  {{- fail "console.host requires either console.tokenSecret or console.proxy.networks" }}
{{- end }}
{{- if and $c.proxy.networks (not (and $c.from .Values.networkPolicy.enabled)) }}
  {{- fail "console.proxy requires console.from and networkPolicy.enabled: otherwise any pod could send the proxy's headers" }}
{{- end }}
{{- $pods := include "smeshery.selector" (dict "root" . "name" (eq .Values.mode "single" | ternary "node" "api-gateway")) }}
apiVersion: v1
kind: Service
{{ include "smeshery.service" (dict "root" . "name" "console" "service" $c.service) }}
  {{- /* It is needed most while the node is not ready. */}}
  publishNotReadyAddresses: true
  selector: {{- $pods | nindent 4 }}
  ports: [{name: console, port: 10088{{ with $c.service.nodePort }}, nodePort: {{ . }}{{ end }}}]
{{- include "smeshery.ingress" (dict "root" . "name" "console" "port" "console" "w" $c) }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "console") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- $pods | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: {{ toJson $c.from }}
      ports: [{port: 10088}]
{{- end }}
{{- end }}
