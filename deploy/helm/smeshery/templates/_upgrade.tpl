{{/*
Workloads with the same value can run side by side, so an upgrade replaces their pods one by one. The value is the first
release after the last breaking upgrade (ADR 0087).
*/}}
{{- define "smeshery.compatibleFrom" -}}
smeshery.io/compatible-from: "0.3.0"
{{- end }}

{{/*
Stops an installed workload that cannot run beside this release, because the migration waits for that. It takes the
workload's kind, and the dict of smeshery.metadata.

The hook has the workload's own name, so Helm deletes the workload to make room for it. The hook has no pods, and is
deleted at once. The upgrade then creates the workload again. Volumes stay, as they do after an uninstall.
*/}}
{{- define "smeshery.stopIfIncompatible" -}}
{{- $kind := first . }}
{{- $root := (last .).root }}
{{- $metadata := include "smeshery.metadata" (last .) | fromYaml }}
{{- if and $root.Release.IsUpgrade (eq $root.Values.mode "split") }}
{{- $installed := lookup "apps/v1" $kind $metadata.namespace $metadata.name }}
{{- $annotations := dig "metadata" "annotations" dict $installed }}
{{- $owned := eq (get $annotations "meta.helm.sh/release-name") $root.Release.Name }}
{{- $compatible := deepEqual (pick $annotations "smeshery.io/compatible-from") (include "smeshery.compatibleFrom" . | fromYaml) }}
{{- if and $owned (not $compatible) }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata:
  {{- omit $metadata "annotations" | toYaml | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    {{- /* If Helm is interrupted and leaves the hook behind, the next upgrade replaces it in the same way. */}}
    meta.helm.sh/release-name: {{ quote $root.Release.Name }}
spec: {{ set $installed.spec "replicas" 0 | toJson }}
{{- end }}
{{- end }}
{{- end }}

{{/* With --reuse-values, Helm takes the defaults of the installed chart. It takes the chart's context. */}}
{{- define "smeshery.requireDefaults" -}}
{{- if not (hasKey .Values "defaultRequests") }}
  {{- fail "--reuse-values leaves out the defaults that this chart has added; pass your values with -f, or use --reset-then-reuse-values" }}
{{- end }}
{{- end }}
