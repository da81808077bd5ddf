{{/*
The workloads that run services, as YAML by name. Each has its values, and:
  service  what it runs; "all" in mode single
  ports    its listeners for clients, by name
*/}}
{{- define "smeshery.workloads" -}}
{{- $v := .Values }}
{{- $ports := dict "gossip" (dict "p2p" 7513) "api-gateway" (dict "grpc" 9092 "json" 9070) }}
{{- if $v.networkServices.bootstrap.enabled }}{{ $_ := set $ports "bootstrap" (dict "bootstrap" 8080) }}{{ end }}
{{- if $v.postServices.caSecret }}{{ $_ := set $ports "activation" (dict "post" 9095) }}{{ end }}
{{- if or $v.privateAPI.caSecret $v.operator.enabled }}{{ $_ := set (get $ports "api-gateway") "private" 9093 }}{{ end }}
{{- $out := dict }}
{{- if eq $v.mode "single" }}
  {{- $all := dict }}
  {{- range $ports }}{{ $all = merge $all . }}{{ end }}
  {{- $_ := set $out "node" (merge (dict "service" "all" "replicas" 1 "ports" $all) $v.single) }}
{{- else }}
  {{- range $name, $s := omit $v.services (ternary "" "bootstrap" $v.networkServices.bootstrap.enabled) }}
    {{- $_ := set $out $name (merge (dict "service" $name "ports" (get $ports $name | default dict)) $s) }}
  {{- end }}
  {{- range $name, $pool := $v.workerPools }}
    {{- $_ := set $out (print "post-worker-" $name) (mergeOverwrite (deepCopy (get $out "post-worker")) $pool) }}
  {{- end }}
{{- end }}
{{- toYaml $out }}
{{- end }}

{{/* The pods of the operator, as YAML by role. Each is like a workload. */}}
{{- define "smeshery.operatorWorkers" -}}
storage:
  role: storage
  service: post-worker
  ports: {}
  args: [run, --config=/config/config.json, --gpu-certs=/secrets, "--copy-listener=:9098"]
  resources: {requests: {cpu: 500m, memory: 3Gi}}
k2pow:
  role: k2pow
  service: post-worker
  ports: {}
  args: [run, --config=/config/config.json, --disk=none]
  resources: {requests: {cpu: 500m, memory: 3Gi}}
gpu:
  role: gpu
  args:
    - gpu-worker
    - --certs=/secrets
    - --admin=:9090
    - --log-format={{ eq (dig "logging" "log-encoder" "" .Values.config) "json" | ternary "json" "text" }}
  resources: {requests: {cpu: 500m, memory: 1Gi}}
{{- end }}

{{/*
The templates below take a dict: root is the chart's context, name a component, and w its values.
*/}}

{{- define "smeshery.selector" -}}
app.kubernetes.io/name: smeshery
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- with .name }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- if .copy }}
smeshery.io/keys: copy
{{- end }}
{{- end }}

{{/* Ends within the labels, so that more can follow. */}}
{{- define "smeshery.metadata" -}}
name: {{ .root.Release.Name }}-{{ .name }}{{ .suffix | default "" }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "smeshery.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  {{- with .root.Values.commonLabels }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* The user's labels of a pod, as JSON. */}}
{{- define "smeshery.podLabels" -}}
{{- merge dict ((.w).labels | default dict) (.root.Values.pods.labels | default dict) (.root.Values.commonLabels | default dict) | toJson }}
{{- end }}

{{/*
The metadata of a pod, and the start of its spec. The dict may also have:
  checksum    the pod is replaced when it changes
  affinity    the chart's rules as YAML, to which the user's are added
  separate    true for smeshery.separate, unless the user has other constraints
  checkpoint  not empty if the pod mounts the volume of the checkpoint
*/}}
{{- define "smeshery.pod" -}}
{{- $w := mergeOverwrite (deepCopy .root.Values.pods) (.w | default dict) -}}
{{- $labels := include "smeshery.podLabels" . | fromJson }}
{{- if .checkpoint }}{{ $_ := set $labels "smeshery.io/checkpoint" .root.Release.Name }}{{ end }}
{{- /* The operator replaces a pod for its annotations, but not for its labels. */}}
{{- if and $w.role $labels }}{{ $_ := set $w.annotations "checksum/labels" (toJson $labels | sha256sum) }}{{ end }}
{{- with .checksum }}{{ $_ := set $w.annotations "checksum/config" . }}{{ end -}}
metadata:
  labels: {{- include "smeshery.selector" . | nindent 4 }}
    {{- with $labels }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations: {{ toJson $w.annotations }}
spec:
  {{- include "smeshery.podSpec" . | nindent 2 }}
{{- end }}

{{- define "smeshery.podSpec" -}}
{{- $w := mergeOverwrite (deepCopy .root.Values.pods) (.w | default dict) -}}
automountServiceAccountToken: {{ eq .name "operator" }}
{{- /* Variables for a release "smeshery" would be read as settings. */}}
enableServiceLinks: false
{{- $security := dict "runAsNonRoot" true "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532 "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- /* Otherwise each mount opens keys and databases to the group, and both are then refused. */}}
{{- $_ := set $security "fsGroupChangePolicy" "OnRootMismatch" }}
{{- $security = mergeOverwrite $security ($w.securityContext | default dict) }}
{{- if $w.role }}
  {{- /* For the operator's workers, the kubelet would change the group of all files on the disks. The operator places them. */}}
  {{- $security = omit $security "fsGroup" "fsGroupChangePolicy" }}
{{- else }}
  {{- include "smeshery.placement" (set (omit . "copy") "w" $w) }}
{{- end }}
securityContext: {{ toJson $security }}
{{- range $key, $value := pick $w "dnsPolicy" "dnsConfig" "hostAliases" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- if not (or (hasPrefix "post-worker" .name) (has $w.role (list "gpu" "k2pow"))) }}
priorityClassName: {{ include "smeshery.priorityClass" .root }}
{{- end }}
{{- with $w.runtimeClassName }}
runtimeClassName: {{ . }}
{{- end }}
nodeSelector: {{ toJson $w.nodeSelector }}
tolerations: {{ toJson $w.tolerations }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "smeshery.placement" -}}
{{- $affinity := .w.affinity | default dict | deepCopy }}
{{- range $kind, $rules := .affinity | default "" | fromYaml }}
  {{- $merged := get $affinity $kind | default dict }}
  {{- range $when, $terms := $rules }}{{ $_ := set $merged $when (concat $terms (get $merged $when | default list)) }}{{ end }}
  {{- $_ := set $affinity $kind $merged }}
{{- end }}
{{- with $affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- if .w.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- $own := dict "labelSelector" (dict "matchLabels" (include "smeshery.selector" . | fromYaml)) }}
  {{- range .w.topologySpreadConstraints }}
  - {{ if .labelSelector }}{{ toJson . }}{{ else }}{{ merge dict . $own | toJson }}{{ end }}
  {{- end }}
{{- else if .separate }}
{{ include "smeshery.separate" . }}
{{- end }}
{{- end }}

{{/* What all containers have; image is a target of the Dockerfile. Ends within env, so that more variables can follow. */}}
{{- define "smeshery.container" -}}
{{- $i := .root.Values.image }}{{ $w := mergeOverwrite (deepCopy .root.Values.pods) (.w | default dict) }}
{{- $node := eq .root.Values.mode "single" | ternary "smeshery-full" "smeshery" }}
{{- $digest := or (and (eq .image $node) $i.digest) (get ($i.digests | default dict) .image) }}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ with $i.registry }}{{ . }}/{{ end }}{{ .image }}:{{ $i.tag | default .root.Chart.AppVersion }}{{ with $digest }}@{{ . }}{{ end }}
imagePullPolicy: {{ $i.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{ mergeOverwrite $security ($w.containerSecurityContext | default dict) | toJson }}
resources: {{ $w.resources | default (dict "requests" (dict "cpu" "10m" "memory" "32Mi")) | toJson }}
{{- /* The admission policy of the operator's workers refuses Secrets. */}}
{{- if and $w.envFrom (not $w.role) }}
envFrom: {{ toJson $w.envFrom }}
{{- end }}
env:
  {{- range $w.env }}
  {{- if not (and $w.role (.valueFrom).secretKeyRef) }}
  - {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* The spec of a PersistentVolumeClaim. */}}
{{- define "smeshery.claim" -}}
accessModes: [{{ and (not .copy) .w.accessMode | default "ReadWriteOnce" }}]
resources: {requests: {storage: {{ .w.storage }}}}
{{- with .w.storageClass | default .root.Values.pods.storageClass }}
storageClassName: {{ . }}
{{- end }}
{{- end }}

{{/* The spec of a Service for clients, up to its selector. It takes the values of that Service. */}}
{{- define "smeshery.serviceType" -}}
type: {{ .type }}
{{- if ne .type "ClusterIP" }}
{{- /* Limits apply to each client's address. */}}
externalTrafficPolicy: {{ .externalTrafficPolicy | default "Local" }}
{{- end }}
{{- if and .loadBalancerSourceRanges (ne .type "LoadBalancer") }}
  {{- fail (printf "loadBalancerSourceRanges requires the type LoadBalancer, and would not protect a Service of the type %s" .type) }}
{{- end }}
{{- range $key, $value := pick . "loadBalancerSourceRanges" "loadBalancerClass" "loadBalancerIP" "ipFamilyPolicy" "ipFamilies" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* An Ingress with TLS, if the values w have a host. It leads to the port of that name of the Service RELEASE-name. */}}
{{- define "smeshery.ingress" -}}
{{- if (.w).host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "smeshery.metadata" . | nindent 2 }}
  annotations: {{ toJson .w.annotations }}
spec:
  {{- with .w.ingressClass }}
  ingressClassName: {{ . }}
  {{- end }}
  tls: [{hosts: [{{ quote .w.host }}]{{ with .w.tlsSecret }}, secretName: {{ . }}{{ end }}}]
  rules:
    - host: {{ quote .w.host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ .root.Release.Name }}-{{ .name }}, port: {name: {{ .port }}}}}}
{{- end }}
{{- end }}

{{/* What all StatefulSets have. Kubernetes never deletes their volumes. */}}
{{- define "smeshery.stateful" -}}
serviceName: {{ .root.Release.Name }}-{{ .name }}{{ .suffix }}
podManagementPolicy: Parallel
volumeClaimTemplates:
  - metadata: {name: data}
    spec: {{- include "smeshery.claim" . | nindent 6 }}
{{- end }}

{{/* Only pods on one Kubernetes node can share a ReadWriteOnce volume. */}}
{{- define "smeshery.keysAffinity" -}}
podAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels: {{- include "smeshery.selector" (dict "root" .root) | nindent 10 }}
        matchExpressions:
          - {key: app.kubernetes.io/component, operator: In, values: [activation, toolbox]}
          - {key: smeshery.io/keys, operator: DoesNotExist}
{{- end }}

{{/* The namespace of the Secrets of the operator's identities. */}}
{{- define "smeshery.keyNamespace" -}}
{{ .Release.Namespace }}-{{ .Release.Name }}-keys
{{- end }}

{{- define "smeshery.priorityClass" -}}
{{ .Values.priorityClassName | default (printf "smeshery.%s.%s" .Release.Namespace .Release.Name) }}
{{- end }}

{{/* Replicas, and the services of a network that have one kind, prefer different Kubernetes nodes. */}}
{{- define "smeshery.spread" -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          {{- if .w.siblings }}
          {{- include "smeshery.siblings" . | nindent 10 }}
          {{- else }}
          matchLabels: {{- include "smeshery.selector" . | nindent 12 }}
          {{- end }}
{{- end }}

{{/*
Replicas of a Deployment use different Kubernetes nodes if there are several. Anti-affinity alone counts the
pods that are being replaced, and so can put leader and standby together.
*/}}
{{- define "smeshery.separate" -}}
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    matchLabelKeys: [pod-template-hash]
    labelSelector:
      matchLabels: {{- include "smeshery.selector" . | nindent 8 }}
{{- end }}

{{/* An init container that waits for the migration and the servers. */}}
{{- define "smeshery.wait" -}}
- name: wait
  {{- include "smeshery.container" . | nindent 2 }}
  args:
    - wait
    {{- if .root.Values.snapshot.url }}
    - --timeout=48h
    {{- end }}
    {{- if ne .w.service "post-worker" }}
    - {{ include "smeshery.database" .root | quote }}
    {{- end }}
    {{- if not .root.Values.nats.url }}
    - tcp://{{ .root.Release.Name }}-nats:4222
    {{- end }}
  volumeMounts:
    - {name: secrets, mountPath: /secrets, readOnly: true}
{{- end }}

{{/* The port opens after a database's crash recovery, or the restore of a checkpoint. */}}
{{- define "smeshery.probes" -}}
startupProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 1800}
livenessProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 20, timeoutSeconds: 10}
readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 5, timeoutSeconds: 4}
{{- end }}
