{{/* The parts of pods. These templates take the dict of _objects.tpl. */}}

{{/* All labels of a pod, as JSON. */}}
{{- define "smeshery.podLabels" -}}
{{- $labels := include "smeshery.selector" . | fromYaml }}
{{- if .checkpoint }}{{ $_ := set $labels "smeshery.io/checkpoint" (include "smeshery.fullname" .root) }}{{ end }}
{{- $own := (include "smeshery.podValues" . | fromJson).podLabels | default dict }}
{{- $_ := merge $labels $own (.root.Values.global.commonLabels | default dict) }}
{{- /* The operator places its workers by all their labels, also while some are still from the last release. */}}
{{- if not (.w).role }}{{ $_ := merge $labels (include "smeshery.versionLabels" .root | fromYaml) }}{{ end }}
{{- toJson $labels }}
{{- end }}

{{/*
The metadata of a pod, and the start of its spec. The dict may also have:
  affinity    the chart's rules as YAML, to which the user's are added
  separate    true for smeshery.separate, unless the user has other constraints
  checkpoint  not empty if the pod mounts the volume of the checkpoint
*/}}
{{- define "smeshery.pod" -}}
{{- $labels := include "smeshery.podLabels" . }}
{{- $annotations := (include "smeshery.podValues" . | fromJson).podAnnotations | default dict }}
{{- /* The operator replaces a pod for its annotations, but not for its labels. */}}
{{- if (.w).role }}{{ $_ := set $annotations "checksum/labels" (sha256sum $labels) }}{{ end -}}
metadata:
  labels: {{- fromJson $labels | toYaml | nindent 4 }}
  annotations: {{ toJson $annotations }}
spec:
  {{- include "smeshery.podSpec" . | nindent 2 }}
{{- end }}

{{- define "smeshery.podSpec" -}}
{{- $v := .root.Values }}{{ $values := include "smeshery.podValues" . | fromJson }}
{{- $account := include "smeshery.serviceAccount" .root }}
{{- $hasToken := or $values.automountServiceAccountToken $v.serviceAccount.automountServiceAccountToken }}
{{- $security := $values.securityContext | default dict }}
{{- if eq .name "operator" }}
  {{- $account = include "smeshery.operatorAccount" .root }}
  {{- $hasToken = true }}
{{- else if $values.role }}
  {{- $account = "default" }}
  {{- $hasToken = false }}
  {{- /* The kubelet would change the group of all files on the disks of the operator's workers. */}}
  {{- $security = omit $security "fsGroup" "fsGroupChangePolicy" }}
{{- end -}}
serviceAccountName: {{ quote $account }}
automountServiceAccountToken: {{ $hasToken | default false }}
enableServiceLinks: {{ $values.enableServiceLinks | default false }}
securityContext: {{ toJson $security }}
{{- if kindIs "bool" $values.hostUsers }}
hostUsers: {{ $values.hostUsers }}
{{- end }}
{{- include "smeshery.placement" (omit . "copy") }}
{{- $optional := pick $values "nodeSelector" "tolerations" "runtimeClassName" "hostAliases" }}
{{- $_ := set $optional "dnsPolicy" $values.podDnsPolicy }}
{{- $_ := set $optional "dnsConfig" $values.podDnsConfig }}
{{- $_ := set $optional "priorityClassName" (include "smeshery.priorityClass" .) }}
{{- $_ := set $optional "imagePullSecrets" (include "smeshery.pullSecrets" . | fromJsonArray) }}
{{- range $key, $value := $optional }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Workers that hold up no layer do not get the chart's own class, so that they are evicted first. */}}
{{- define "smeshery.priorityClass" -}}
{{- $yields := has (.w).role (list "gpu" "k2pow") }}
{{- $ofChart := ternary "" (include "smeshery.clusterName" .root) $yields }}
{{- coalesce (.w).priorityClassName .root.Values.priorityClassName | default $ofChart }}
{{- end }}

{{/* As JSON. Charts differ in whether they expect names or references, so both are accepted. */}}
{{- define "smeshery.pullSecrets" -}}
{{- $v := .root.Values }}{{ $out := list }}
{{- range list $v.global.imagePullSecrets (include "smeshery.podValues" . | fromJson).imagePullSecrets }}
  {{- range . }}{{ $out = append $out (kindIs "string" . | ternary (dict "name" .) .) }}{{ end }}
{{- end }}
{{- uniq $out | toJson }}
{{- end }}

{{- define "smeshery.placement" -}}
{{- $values := include "smeshery.podValues" . | fromJson }}
{{- $affinity := $values.affinity | default dict }}
{{- range $kind, $rules := .affinity | default "" | fromYaml }}
  {{- $merged := get $affinity $kind | default dict }}
  {{- range $when, $terms := $rules }}{{ $_ := set $merged $when (concat $terms (get $merged $when | default list)) }}{{ end }}
  {{- $_ := set $affinity $kind $merged }}
{{- end }}
{{- with $affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- if $values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- $own := dict "labelSelector" (dict "matchLabels" (include "smeshery.selector" . | fromYaml)) }}
  {{- range $values.topologySpreadConstraints }}
  - {{ if .labelSelector }}{{ toJson . }}{{ else }}{{ merge dict . $own | toJson }}{{ end }}
  {{- end }}
{{- else if .separate }}
{{ include "smeshery.separate" . }}
{{- end }}
{{- end }}

{{/* What all containers have. It ends within env, so that more variables can follow. */}}
{{- define "smeshery.container" -}}
{{- $values := include "smeshery.podValues" . | fromJson -}}
image: {{ include "smeshery.image" . }}
imagePullPolicy: {{ ((.w).image).pullPolicy | default .root.Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{ $values.containerSecurityContext | default dict | toJson }}
resources: {{ include "smeshery.resources" . }}
{{- with $values.extraEnvFrom }}
envFrom: {{ toJson . }}
{{- end }}
env:
  {{- include "smeshery.proxyVariables" . | indent 2 }}
  {{- include "smeshery.items" $values.extraEnv | indent 2 }}
{{- end }}

{{/* A proxy cannot reach the Services of the cluster, so they are always excepted. */}}
{{- define "smeshery.proxyVariables" -}}
{{- $v := .root.Values }}
{{- $direct := $v.no_proxy | nospace | splitList "," | compact }}
{{- if or $v.http_proxy $v.https_proxy }}
  {{- $direct = append $direct (print "." (include "smeshery.serviceDomain" .root)) }}
  {{- if eq .name "operator" }}{{ $direct = append $direct "$(KUBERNETES_SERVICE_HOST)" }}{{ end }}
{{- end }}
{{- range $name, $value := dict "HTTP_PROXY" $v.http_proxy "HTTPS_PROXY" $v.https_proxy "NO_PROXY" (uniq $direct | join ",") }}
{{- if $value }}
- {name: {{ $name }}, value: {{ quote $value }}}
{{- end }}
{{- end }}
{{- end }}

{{/* The mounts of a container, to which the user's are added. It ends within them, so that the chart's can follow. */}}
{{- define "smeshery.mounts" -}}
volumeMounts:
  {{- include "smeshery.items" (include "smeshery.podValues" . | fromJson).volumeMounts | indent 2 }}
{{- end }}

{{/*
The end of a pod's containers, and the start of its volumes. A pod that must end gets no more containers, and has
ends in its dict.
*/}}
{{- define "smeshery.volumes" -}}
{{- $values := include "smeshery.podValues" . | fromJson }}
{{- if not .ends }}{{ include "smeshery.items" $values.extraContainers | indent 2 }}{{ end }}
volumes:
  {{- include "smeshery.items" $values.volumes | indent 2 }}
{{- end }}

{{/* The probes of a container. The dict may have other ones than smeshery.healthProbes as probes, in YAML. */}}
{{- define "smeshery.probes" -}}
{{- $values := include "smeshery.podValues" . | fromJson }}
{{- range $name, $probe := .probes | default (include "smeshery.healthProbes" .) | fromYaml }}
{{- $_ := mergeOverwrite $probe (get $values $name | default dict) }}
{{- if dig "enabled" true $probe }}
{{ $name }}: {{ omit $probe "enabled" | toJson }}
{{- end }}
{{- end }}
{{- end }}

{{/* The port opens after a database's crash recovery, or the restore of a checkpoint. */}}
{{- define "smeshery.healthProbes" -}}
startupProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 1800}
livenessProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 20, timeoutSeconds: 10}
readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 5, timeoutSeconds: 4}
{{- end }}
