{{- /*
Services with different schemas or protocols cannot run together, and a rollout would wait for ever: an old pod stops when
a new one is ready, a new one waits for the migration, and that waits for the old ones. A StatefulSet has no strategy that
stops all its pods. So these hooks have the names of the outdated workloads. Helm deletes each workload to make room for
its hook, deletes the hook, and creates the workload again with the rest of the release. The claims stay.
"nats" is the workload of the releases in which NATS had volumes. It is not created again.
*/}}
{{- if and (eq .Values.mode "split") .Release.IsUpgrade }}
{{- $v := .Values }}{{ $prefix := include "smeshery.fullname" . }}{{ $namespace := include "smeshery.namespace" . }}
{{- $outdated := dict }}{{ $isFromBeforeTLS := false }}
{{- range $name := concat (keys $v.services) (list "activation-replica" "nats" "nats-server") }}
  {{- range $kind := list "Deployment" "StatefulSet" }}
    {{- $installed := lookup "apps/v1" $kind $namespace (print $prefix "-" $name) }}
    {{- $isOfRelease := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" $installed) $.Release.Name }}
    {{- $isOurs := and $isOfRelease (not (and (hasPrefix "nats" $name) $v.nats.url)) }}
    {{- $versions := dig "metadata" "annotations" "smeshery.io/versions" "" $installed }}
    {{- if and $isOurs (ne $versions (include "smeshery.versions" $)) }}
      {{- $_ := set $outdated $name $kind }}
      {{- $isFromBeforeTLS = or $isFromBeforeTLS (not $versions) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Postgres restarts only when its pod is deleted, and the new services would refuse a pod without TLS. */}}
{{- with and (not $v.postgres.url) (lookup "v1" "Pod" $namespace (print $prefix "-postgres-0")) }}
  {{- if not (contains "postgres.crt" (toJson .spec.volumes)) }}{{ $_ := set $outdated "postgres" "StatefulSet" }}{{ end }}
{{- end }}
{{- /* These URLs have worked without TLS. If the servers have none, the node would stop and not start again. */}}
{{- if $isFromBeforeTLS }}
  {{- if and $v.postgres.url (not (or $v.postgres.caSecret (contains "sslmode=" $v.postgres.url))) }}
    {{- fail "postgres.url now requires verified TLS: set postgres.caSecret, or add sslmode=verify-full to the URL for a public CA, or sslmode=disable for a server without TLS" }}
  {{- end }}
  {{- if and $v.nats.url (not (or $v.nats.caSecret (regexMatch `^tls://|\?tls=disable` $v.nats.url))) }}
    {{- fail "nats.url now requires verified TLS: set nats.caSecret, or begin the URL with tls:// for a public CA, or end it with ?tls=disable for servers without TLS" }}
  {{- end }}
{{- end }}

{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $c := dict "root" . "name" "upgrade" "image" "smeshery" "w" $v.migration "requests" "migrate" }}
{{- if $outdated }}
{{- $annotations := merge (dict "helm.sh/hook-weight" "-1") $hook ((include "smeshery.podValues" $c | fromJson).podAnnotations | default dict) }}
# Nothing stops unless the new image can be pulled, and knows the flags of this chart.
apiVersion: v1
kind: Pod
metadata: {{- include "smeshery.metadata" (merge (dict "labels" (include "smeshery.podLabels" $c | fromJson) "annotations" $annotations) $c) | nindent 2 }}
spec:
  {{- include "smeshery.podSpec" $c | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "smeshery.container" $c | nindent 6 }}
      args: [node, migrate, --network=/config/network.json, --help]
{{- end }}
{{- range $name, $kind := $outdated }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata: {{- include "smeshery.metadata" (merge (dict "objectName" (print $prefix "-" $name) "annotations" $hook) $c) | nindent 2 }}
spec:
  replicas: 0
  {{- if eq $kind "StatefulSet" }}
  serviceName: {{ $prefix }}-{{ $name }}
  {{- end }}
  {{- $none := merge (dict "name" "stopped") $c }}
  selector:
    matchLabels: {{- include "smeshery.selector" $none | nindent 6 }}
  template:
    {{- include "smeshery.pod" $none | nindent 4 }}
      containers:
        - name: none
          {{- include "smeshery.container" $none | nindent 10 }}
{{- end }}
{{- end }}
