{{- if .Values.networkPolicy.enabled }}
{{- $release := include "smeshery.selector" (dict "root" .) | fromYaml | toJson }}
{{- $workers := list "post-worker" "storage-workers" "k2pow-workers" }}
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
            matchExpressions: [{key: app.kubernetes.io/component, operator: NotIn, values: {{ concat $workers $others (list "gpu-workers" "operator") | toJson }}}]
      ports: [{port: 4222}, {port: 5432}, {port: 9090}]
    - from:
        - podSelector:
            matchLabels: {{ $release }}
            matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson $workers }}}]
      ports: [{port: 4222}]
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{port: 9090}]
    {{- end }}
    {{- include "smeshery.items" .Values.networkPolicy.ingress | indent 4 }}
{{- if eq .Values.mode "split" }}
{{- /* The others dial addresses that the chart cannot know: peers, PoETs, bootstrap, API and snapshot servers. */}}
{{- $internal := list "state" "api-gateway" "bootstrap" "postgres" "nats" }}
{{- if not (or .Values.snapshot.url (dig "recovery" "recovery-uri" "" .Values.config)) }}{{ $internal = append $internal "migrate" }}{{ end }}
{{- $closed := dict "egress" $internal "workers-egress" $workers }}
{{- range $name, $components := $closed }}
{{- $servers := dict "4222" $.Values.nats.url }}
{{- if eq $name "egress" }}{{ $_ := set $servers "5432" $.Values.postgres.url }}{{ end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (dict "root" $ "name" $name) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ $release }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson $components }}}]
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
    {{- range $.Values.networkPolicy.egress }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
{{- end }}
{{- if .Values.operator.enabled }}
{{- $gpu := dict "root" . "name" "gpu-workers" }}{{ $storage := dict "root" . "name" "storage-workers" }}
---
# GPU workers connect to nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" $gpu | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "smeshery.selector" $gpu | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ include "smeshery.selector" $storage | fromYaml | toJson }}}}]
      ports: [{port: 9096}]
---
# Storage workers get labels from GPU workers, and copy them from each other.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" $storage | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "smeshery.selector" $storage | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ include "smeshery.selector" $storage | fromYaml | toJson }}}}]
      ports: [{port: 9098}]
  egress:
    - to: [{podSelector: {matchLabels: {{ include "smeshery.selector" $gpu | fromYaml | toJson }}}}]
      ports: [{port: 9096}]
    - to: [{podSelector: {matchLabels: {{ include "smeshery.selector" $storage | fromYaml | toJson }}}}]
      ports: [{port: 9098}]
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
