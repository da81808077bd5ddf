{{/* The configuration files of the node's services and of the network's. */}}

{{/* These components as YAML by name, each with w and image as in the dict of _objects.tpl. It takes the chart's context. */}}
{{- define "smeshery.configured" -}}
{{- $out := dict }}
{{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
  {{- $_ := set $out $name (dict "w" $w "image" (eq $w.service "all" | ternary "smeshery-full" "smeshery")) }}
{{- end }}
{{- range $name, $w := include "smeshery.networkServices" . | fromYaml }}
  {{- $_ := set $out $name (dict "w" $w "image" (ne $w.kind "certifier" | ternary "smeshery-full" "smeshery")) }}
{{- end }}
{{- toYaml $out }}
{{- end }}

{{/* The files that a component reads at its start, as JSON by name. It takes the dict of _objects.tpl. */}}
{{- define "smeshery.configFiles" -}}
{{- $files := dict }}
{{- if .w.siblings }}
  {{- $_ := set $files "config.json" (include (printf "smeshery.%sConfig" .w.kind) .) }}
{{- else }}
  {{- $_ := set $files "config.json" (include "smeshery.config" .) }}
  {{- range $i, $address := and .w.ports.p2p .root.Values.p2p.advertise | default list }}
    {{- $file := printf "%s-%s-%d.json" (include "smeshery.fullname" $.root) $.name $i }}
    {{- $_ := set $files $file (include "smeshery.config" (dict "root" $.root "w" $.w "advertise" $address)) }}
  {{- end }}
{{- end }}
{{- if ne .w.kind "certifier" }}{{ $_ := set $files "network.json" (include "smeshery.networkJSON" .root) }}{{ end }}
{{- toJson $files }}
{{- end }}

{{/*
The name of a component's ConfigMap. It ends with a hash of all that config-check.yaml checks, so an upgrade changes no
file of an existing pod, and an installed name needs no check. It takes a list of the context and the component.
*/}}
{{- define "smeshery.configMapName" -}}
{{- $c := merge (dict "root" (first .) "name" (last .)) (get (include "smeshery.configured" (first .) | fromYaml) (last .)) }}
{{- $settings := pick (include "smeshery.podValues" $c | fromJson) "extraArgs" "extraEnv" "extraEnvFrom" | toJson }}
{{- $hash := print (include "smeshery.configFiles" $c) (include "smeshery.image" $c) $settings | sha256sum | trunc 10 }}
{{- printf "%s-%s-%s" (include "smeshery.fullname" $c.root) $c.name $hash }}
{{- end }}

{{/* The same for NATS. It takes the chart's context. */}}
{{- define "smeshery.natsConfigMapName" -}}
{{ include "smeshery.fullname" . }}-nats-{{ include "smeshery.natsConfig" . | sha256sum | trunc 10 }}
{{- end }}
