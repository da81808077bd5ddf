{{- if .Values.networkPolicy.enabled }}
{{- $release := include "smeshery.selector" (dict "root" .) | fromYaml | toJson }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "internal") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $release }}}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ $release }}}}]
      ports: [{port: 4222}, {port: 5432}, {port: 9090}]
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{port: 9090}]
    {{- end }}
{{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
{{- if $w.ports }}
{{- $c := dict "root" $ "name" $name }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "smeshery.selector" $c | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- range $w.ports }}
        - port: {{ . }}
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
