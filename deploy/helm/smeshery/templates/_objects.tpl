{{/*
The parts that several kinds of objects have. These templates take a dict: root is the chart's context, name a
component, and w its values.
*/}}

{{/* Selectors cannot be changed, so nothing may be added here. */}}
{{- define "smeshery.selector" -}}
app.kubernetes.io/name: {{ .root.Values.nameOverride | default "smeshery" | quote }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- with .name }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- if .copy }}
smeshery.io/keys: copy
{{- end }}
{{- end }}

{{/* The labels that change with each release. It takes the chart's context. */}}
{{- define "smeshery.versionLabels" -}}
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
helm.sh/chart: {{ print .Chart.Name "-" .Chart.Version | replace "+" "_" | quote }}
{{- end }}

{{/*
The metadata of every object. The dict may also have:
  suffix               what follows the component in the object's name
  objectName           the whole name instead
  namespace            another namespace than the release's; empty for an object that has none
  labels, annotations  more of them
  keep                 true for smeshery.keep
*/}}
{{- define "smeshery.metadata" -}}
{{- $labels := include "smeshery.selector" . | fromYaml }}
{{- $_ := set $labels "app.kubernetes.io/managed-by" .root.Release.Service }}
{{- $_ := merge $labels (.labels | default dict) (.root.Values.global.commonLabels | default dict) (include "smeshery.versionLabels" .root | fromYaml) }}
{{- $annotations := .annotations | default dict }}
{{- if .keep }}{{ $annotations = merge (include "smeshery.keep" . | fromYaml) $annotations }}{{ end -}}
name: {{ .objectName | default (print (include "smeshery.fullname" .root) "-" .name (.suffix | default "")) | quote }}
{{- with hasKey . "namespace" | ternary .namespace (include "smeshery.namespace" .root) }}
namespace: {{ quote . }}
{{- end }}
labels: {{- toYaml $labels | nindent 2 }}
{{- with $annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The number of replicas of w. */}}
{{- define "smeshery.replicas" -}}
{{- dig "replicaCount" (dig "replicas" .root.Values.replicaCount .w) .w | int }}
{{- end }}

{{/*
It changes with each new schema or protocol. Each release has a protocol of its own, so a tag that names a release counts
too. It takes the chart's context.
*/}}
{{- define "smeshery.versions" -}}
{{- $release := .Values.image.tag | toString | regexFind `^[0-9]+\.[0-9]+\.[0-9]+` | default .Chart.AppVersion }}
{{- print $release (.Files.Get "versions.txt" | nospace) | sha256sum | trunc 16 }}
{{- end }}

{{/*
The metadata of a Deployment or a StatefulSet, and the start of its spec. With versioned in the dict, upgrade.yaml stops
all its pods when smeshery.versions changes.
*/}}
{{- define "smeshery.controller" -}}
{{- $values := include "smeshery.podValues" . | fromJson }}
{{- $annotations := $values.deploymentAnnotations | default dict }}
{{- if .versioned }}{{ $_ := set $annotations "smeshery.io/versions" (include "smeshery.versions" .root) }}{{ end -}}
metadata: {{- include "smeshery.metadata" (merge (dict "annotations" $annotations) .) | nindent 2 }}
spec:
  {{- if kindIs "float64" $values.revisionHistoryLimit }}
  revisionHistoryLimit: {{ int $values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels: {{- include "smeshery.selector" . | nindent 6 }}
{{- end }}

{{/* By default, a Deployment stops a pod only when its successor is ready. */}}
{{- define "smeshery.strategy" -}}
{{- $default := dict "rollingUpdate" (dict "maxUnavailable" 0 "maxSurge" 1) -}}
strategy: {{ (include "smeshery.podValues" . | fromJson).strategy | default $default | toJson }}
{{- end }}

{{/* The spec of a PersistentVolumeClaim. */}}
{{- define "smeshery.claim" -}}
accessModes: [{{ and (not .copy) .w.accessMode | default "ReadWriteOnce" }}]
resources: {requests: {storage: {{ .w.storage }}}}
{{- with .w.storageClass | default .root.Values.storageClass }}
storageClassName: {{ . }}
{{- end }}
{{- end }}

{{/*
What all StatefulSets with volumes have. The dict may have serviceSuffix, for a headless Service with another name.

Kubernetes never deletes their claims, but it copies the selector's labels to them, so Argo CD may take them for its own.
Kubernetes also refuses any change of the template, so these annotations must stay the same in later releases.
*/}}
{{- define "smeshery.stateful" -}}
{{- $metadata := include "smeshery.metadata" . | fromYaml -}}
serviceName: {{ $metadata.name }}{{ .serviceSuffix | default "" }}
podManagementPolicy: Parallel
volumeClaimTemplates:
  - metadata:
      name: data
      annotations: {{- include "smeshery.keep" . | nindent 8 }}
    spec: {{- include "smeshery.claim" . | nindent 6 }}
{{- end }}

{{/*
A PodDisruptionBudget, by default only for several pods. The dict also has their number as pods, and may have another
selector than the component's.
*/}}
{{- define "smeshery.disruptionBudget" -}}
{{- $budget := (include "smeshery.podValues" . | fromJson).podDisruptionBudget | default dict }}
{{- $limit := pick $budget "minAvailable" "maxUnavailable" | default (dict "maxUnavailable" 1) }}
{{- if gt (len $limit) 1 }}
  {{- fail "podDisruptionBudget: minAvailable and maxUnavailable exclude each other" }}
{{- end }}
{{- if dig "enabled" (gt (int .pods) 1) $budget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "smeshery.metadata" (pick . "root" "name") | nindent 2 }}
spec:
  {{- toYaml $limit | nindent 2 }}
  unhealthyPodEvictionPolicy: {{ $budget.unhealthyPodEvictionPolicy | default "AlwaysAllow" }}
  {{- if .selector }}
  selector: {{- .selector | nindent 4 }}
  {{- else }}
  selector:
    matchLabels: {{- include "smeshery.selector" . | nindent 6 }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The metadata of a Service, and the start of its spec. For a Service for clients, the dict has its values as service. */}}
{{- define "smeshery.service" -}}
{{- $v := .root.Values }}{{ $own := .service | default dict }}
{{- $labels := merge dict (.labels | default dict) ($own.labels | default dict) $v.serviceLabels }}
{{- $annotations := merge dict ($own.annotations | default dict) $v.serviceAnnotations }}
{{- if and $own.loadBalancerSourceRanges (ne $own.type "LoadBalancer") }}
  {{- fail (printf "loadBalancerSourceRanges requires the type LoadBalancer, and would not protect a Service of the type %s" $own.type) }}
{{- end }}
{{- $spec := pick $own "type" "loadBalancerSourceRanges" "loadBalancerClass" "loadBalancerIP" }}
{{- $_ := set $spec "ipFamilyPolicy" ($own.ipFamilyPolicy | default $v.serviceIPFamilyPolicy) }}
{{- $_ := set $spec "ipFamilies" ($own.ipFamilies | default $v.serviceIPFamilies) }}
{{- if has $own.type (list "NodePort" "LoadBalancer") }}
  {{- /* Limits apply to each client's address. */}}
  {{- $_ := set $spec "externalTrafficPolicy" ($own.externalTrafficPolicy | default "Local") }}
{{- end -}}
metadata: {{- include "smeshery.metadata" (merge (dict "labels" $labels "annotations" $annotations) (pick . "root" "name" "suffix" "namespace")) | nindent 2 }}
spec:
  {{- range $key, $value := $spec }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* An Ingress with TLS, if the values w have a host. It leads to the port of that name of the component's Service. */}}
{{- define "smeshery.ingress" -}}
{{- if (.w).host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "smeshery.metadata" (merge (dict "annotations" .w.annotations) .) | nindent 2 }}
spec:
  {{- with coalesce .w.ingressClassName .root.Values.ingressClassName }}
  ingressClassName: {{ . }}
  {{- end }}
  tls: [{hosts: [{{ quote .w.host }}]{{ with .w.tlsSecret }}, secretName: {{ . }}{{ end }}}]
  rules:
    - host: {{ quote .w.host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ include "smeshery.fullname" .root }}-{{ .name }}, port: {name: {{ .port }}}}}}
{{- end }}
{{- end }}

{{/* A ServiceAccount with the values w, unless the user provides it. The dict has its name as objectName. */}}
{{- define "smeshery.account" -}}
{{- if .w.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "smeshery.metadata" (merge (pick .w "labels" "annotations") .) | nindent 2 }}
automountServiceAccountToken: {{ .w.automountServiceAccountToken | default false }}
{{- end }}
{{- end }}

{{/* The items of a list, to continue another list. It takes that list. */}}
{{- define "smeshery.items" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end }}
