{{/*
The kinds of the workloads that an upgrade must stop, as JSON by name. It takes the chart's context.
"nats" is the workload of the releases in which NATS had volumes. It is not created again.
*/}}
{{- define "smeshery.outdated" -}}
{{- $v := .Values }}{{ $prefix := include "smeshery.fullname" . }}{{ $namespace := include "smeshery.namespace" . }}
{{- $outdated := dict }}
{{- if eq $v.mode "split" }}
  {{- $replacesCredentials := include "smeshery.replacesCredentials" . }}
  {{- range $name := concat (keys $v.services) (list "activation-replica" "nats" "nats-server") }}
    {{- range $kind := list "Deployment" "StatefulSet" }}
      {{- $installed := lookup "apps/v1" $kind $namespace (print $prefix "-" $name) }}
      {{- $isOfRelease := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" $installed) $.Release.Name }}
      {{- $isOurs := and $isOfRelease (not (and (hasPrefix "nats" $name) $v.nats.url)) }}
      {{- $versions := dig "metadata" "annotations" "smeshery.io/versions" "" $installed }}
      {{- if and $isOurs (or $replacesCredentials (ne $versions (include "smeshery.versions" $))) }}
        {{- $_ := set $outdated $name $kind }}
        {{- if not $versions }}{{ include "smeshery.requireTLS" $ }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and $replacesCredentials $v.operator.enabled }}{{ $_ := set $outdated "operator" "Deployment" }}{{ end }}

  {{- /* Postgres restarts only when its pod is deleted, and the new services would refuse a pod without TLS. */}}
  {{- with and (not $v.postgres.url) (lookup "v1" "Pod" $namespace (print $prefix "-postgres-0")) }}
    {{- if or $replacesCredentials (not (contains "postgres.crt" (toJson .spec.volumes))) }}
      {{- $_ := set $outdated "postgres" "StatefulSet" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- toJson $outdated }}
{{- end }}

{{/* These URLs have worked without TLS. If the servers have none, the node would stop and not start again. */}}
{{- define "smeshery.requireTLS" -}}
{{- $v := .Values }}
{{- if and $v.postgres.url (not (or $v.postgres.caSecret (contains "sslmode=" $v.postgres.url))) }}
  {{- fail "postgres.url now requires verified TLS: set postgres.caSecret, or add sslmode=verify-full to the URL for a public CA, or sslmode=disable for a server without TLS" }}
{{- end }}
{{- if and $v.nats.url (not (or $v.nats.caSecret (regexMatch `^tls://|\?tls=disable` $v.nats.url))) }}
  {{- fail "nats.url now requires verified TLS: set nats.caSecret, or begin the URL with tls:// for a public CA, or end it with ?tls=disable for servers without TLS" }}
{{- end }}
{{- end }}
