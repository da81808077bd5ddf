{{- if .Values.networkPolicy.enabled }}
{{- $release := include "smeshery.selector" (dict "root" .) | fromYaml | toJson }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "internal") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $release }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ $release }}
            matchExpressions: [{key: app.kubernetes.io/component, operator: NotIn, values: [operator]}]
      ports: [{port: 4222}, {port: 5432}, {port: 9090}]
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{port: 9090}]
    {{- end }}
{{- if eq .Values.mode "split" }}
{{- /* The others dial addresses that the chart cannot know: peers, PoETs, bootstrap and API servers. */}}
{{- $closed := list "state" "api-gateway" "post-worker" "post-workers" "postgres" "nats" "migrate" }}
{{- range $pool, $_ := .Values.workerPools }}{{ $closed = append $closed (print "post-worker-" $pool) }}{{ end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "egress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ $release }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson $closed }}}]
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    {{- range $port, $url := dict "4222" .Values.nats.url "5432" .Values.postgres.url }}
    - ports:
        - port: {{ $port }}
        {{- range without (regexFindAll ":[0-9]+" (regexReplaceAll `\[.*?\]` $url "") -1 | uniq) (print ":" $port) }}
        - port: {{ trimPrefix ":" . }}
        {{- end }}
      {{- if not $url }}
      to: [{podSelector: {matchLabels: {{ $release }}}}]
      {{- end }}
    {{- end }}
    {{- range .Values.networkPolicy.egress }}
    - {{ toJson . }}
    {{- end }}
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
    {{- range $port, $number := $w.ports }}
    - ports: [{port: {{ $number }}}]
      {{- if and (eq $port "private") (not $.Values.privateAPI.caSecret) }}
      from: [{podSelector: {matchLabels: {{ include "smeshery.selector" (dict "root" $ "name" "operator") | fromYaml | toJson }}}}]
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
