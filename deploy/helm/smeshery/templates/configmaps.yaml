{{- $v := .Values }}{{ $namespace := include "smeshery.namespace" . }}{{ $certifier := $v.networkServices.certifier }}
{{- $configMaps := dict }}
{{- range $name, $c := include "smeshery.configured" . | fromYaml }}
  {{- $files := include "smeshery.configFiles" (merge (dict "root" $ "name" $name) $c) | fromJson }}
  {{- $_ := set $configMaps (include "smeshery.configMapName" (list $ $name)) (dict "name" $name "files" $files) }}
{{- end }}
{{- if and (eq $v.mode "split") (not $v.nats.url) }}
  {{- $files := dict "nats.conf" (include "smeshery.natsConfig" .) }}
  {{- $_ := set $configMaps (include "smeshery.natsConfigMapName" .) (dict "name" "nats" "files" $files) }}
{{- end }}

{{- /* Helm would delete an earlier ConfigMap at once, but the replacement of an old pod needs it until the rollout ends. */}}
{{- range (lookup "v1" "Pod" $namespace "").items }}
  {{- $isOfRelease := eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name }}
  {{- range .spec.volumes }}
    {{- if and $isOfRelease (eq .name "config") .configMap (not (hasKey $configMaps .configMap.name)) }}
      {{- $installed := lookup "v1" "ConfigMap" $namespace .configMap.name }}
      {{- $component := dig "metadata" "labels" "app.kubernetes.io/component" "" $installed }}
      {{- $isOurs := and $component (hasPrefix (print (include "smeshery.fullname" $) "-" $component) .configMap.name) }}
      {{- if and $isOurs (not (dig "metadata" "annotations" "helm.sh/hook" "" $installed)) }}
        {{- $_ := set $configMaps .configMap.name (dict "name" $component "files" $installed.data) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Argo CD has no lookup, and instead deletes an earlier one when the rest is healthy. */}}
{{- $annotations := dict "argocd.argoproj.io/sync-options" "PruneLast=true" }}
{{- range $objectName, $_ := $configMaps }}
{{- /* A PoET follows this file without a restart. */}}
{{- if and (hasPrefix "poet-" .name) $certifier.url }}{{ $_ := set .files "certifier.pub" $certifier.publicKey }}{{ end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "smeshery.metadata" (dict "root" $ "name" .name "objectName" $objectName "annotations" $annotations) | nindent 2 }}
data: {{- toYaml .files | nindent 2 }}
{{- end }}
