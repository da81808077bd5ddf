{{- if .Values.networkPolicy.enabled }}
{{- $release := include "smeshery.selector" (dict "root" .) | fromYaml | toJson }}
{{- $others := include "smeshery.networkServices" . | fromYaml | keys | sortAlpha }}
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
            matchExpressions: [{key: app.kubernetes.io/component, operator: NotIn, values: {{ append $others "operator" | toJson }}}]
      ports: [{port: 4222}, {port: 5432}, {port: 9090}]
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{port: 9090}]
    {{- end }}
    {{- include "smeshery.items" .Values.networkPolicy.ingress | indent 4 }}
{{- if eq .Values.mode "split" }}
{{- /* The others dial addresses that the chart cannot know: peers, PoETs, bootstrap, API and snapshot servers. */}}
{{- $internal := list "state" "api-gateway" "bootstrap" "postgres" "nats" }}
{{- if not (or .Values.snapshot.url (include "smeshery.recoveryURI" .)) }}{{ $internal = append $internal "migrate" }}{{ end }}
{{- $servers := dict "4222" .Values.nats.url "5432" .Values.postgres.url }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "egress") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ $release }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson $internal }}}]
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    {{- range $port, $url := $servers }}
    - ports:
        - port: {{ $port }}
        {{- range without (regexFindAll ":[0-9]+" (regexReplaceAll `\[.*?\]` $url "") -1 | uniq) (print ":" $port) }}
        - port: {{ trimPrefix ":" . }}
        {{- end }}
      {{- if not $url }}
      to: [{podSelector: {matchLabels: {{ $release }}}}]
      {{- end }}
    {{- end }}
    {{- include "smeshery.items" .Values.networkPolicy.egress | indent 4 }}
{{- if not .Values.nats.url }}
{{- $c := dict "root" . "name" "nats" "suffix" "-routes" }}
{{- $nats := dict "matchLabels" (include "smeshery.selector" $c | fromYaml) | toJson }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  podSelector: {{ $nats }}
  policyTypes: [Ingress, Egress]
  ingress: [{from: [{podSelector: {{ $nats }}}], ports: [{port: 6222}]}]
  egress: [{to: [{podSelector: {{ $nats }}}], ports: [{port: 6222}]}]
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
      {{- else if and (eq $port "workers") (not (include "smeshery.workersPublished" $)) }}
      from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ include "smeshery.workerNamespace" $ | quote }}}}}]
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
