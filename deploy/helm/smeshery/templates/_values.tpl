{{/* How the values of a kind of pods are found. These templates take the dict of _objects.tpl, unless they say otherwise. */}}

{{/*
The values of a component's pods, as JSON. They have two layers: the values at the top, and the values in w.
Maps are merged and lists are replaced, except that w adds its volumes and mounts.
*/}}
{{- define "smeshery.podValues" -}}
{{- $v := .root.Values }}{{ $isWorker := (.w).role }}
{{- $common := pick $v "resources" "podLabels" "podAnnotations" "deploymentAnnotations" "nodeSelector" "tolerations" "affinity"
  "topologySpreadConstraints" "runtimeClassName" "securityContext" "containerSecurityContext" "automountServiceAccountToken"
  "enableServiceLinks" "extraEnv" "extraEnvFrom" "extraArgs" "extraContainers" "volumes" "volumeMounts" "podDnsPolicy"
  "podDnsConfig" "hostAliases" "startupProbe" "livenessProbe" "readinessProbe" "strategy" "revisionHistoryLimit"
  "podDisruptionBudget" "storageClass" "imagePullSecrets" "priorityClassName" "hostUsers" }}
{{- $out := toJson $common | fromJson }}
{{- $own := .w | default dict | toJson | fromJson }}
{{- range $key := list "volumes" "volumeMounts" }}
  {{- $_ := set $own $key (concat (get $out $key | default list) (get $own $key | default list)) }}
{{- end }}
{{- $_ := mergeOverwrite $out $own }}
{{- if $isWorker }}{{ include "smeshery.withoutSecrets" $out }}{{ else }}{{ toJson $out }}{{ end }}
{{- end }}

{{/*
It takes the values of the operator's workers, and returns them as JSON, without anything that could carry a Secret. The
workers are not trusted, and their namespace has none of the node's Secrets.
*/}}
{{- define "smeshery.withoutSecrets" -}}
{{- $env := list }}{{ $volumes := list }}{{ $mounts := list }}{{ $refused := list }}
{{- range .extraEnv }}
  {{- if not (.valueFrom).secretKeyRef }}{{ $env = append $env . }}{{ end }}
{{- end }}
{{- range .volumes }}
  {{- if pick . "emptyDir" "configMap" "hostPath" }}
    {{- $volumes = append $volumes . }}
  {{- else }}
    {{- $refused = append $refused .name }}
  {{- end }}
{{- end }}
{{- range .volumeMounts }}
  {{- if not (has .name $refused) }}{{ $mounts = append $mounts . }}{{ end }}
{{- end }}
{{- $rest := omit . "extraEnv" "extraEnvFrom" "volumes" "volumeMounts" }}
{{- merge (dict "extraEnv" $env "volumes" $volumes "volumeMounts" $mounts) $rest | toJson }}
{{- end }}

{{/* The reference of a container's image. The dict has a target of the Dockerfile as image. */}}
{{- define "smeshery.image" -}}
{{- $v := .root.Values }}{{ $all := $v.image }}{{ $own := (.w).image | default dict }}
{{- $isOfServices := eq .image (eq $v.mode "single" | ternary "smeshery-full" "smeshery") }}
{{- $family := $all.repository | default "smeshery" | trimSuffix "-full" }}
{{- $repository := print $family (trimPrefix "smeshery" .image) }}
{{- if and $isOfServices (not (hasSuffix "smeshery" $family)) }}{{ $repository = $all.repository }}{{ end }}
{{- $repository = $own.repository | default $repository }}

{{- $host := `^(localhost|[^/]*[.:][^/]*)/` }}
{{- $registry := $own.registry | default $all.registry }}
{{- if and $registry (not (regexMatch $host $repository)) }}{{ $repository = print $registry "/" $repository }}{{ end }}
{{- with $v.global.imageRegistry }}{{ $repository = print . "/" (regexReplaceAll $host $repository "") }}{{ end }}

{{- /* The common digests would override a component's own repository or tag. */}}
{{- $digest := $own.digest }}
{{- if not (or $own.digest $own.repository $own.tag) }}
  {{- $digest = or (and $isOfServices $all.digest) (get ($all.digests | default dict) .image) }}
{{- end }}
{{- $repository }}:{{ coalesce $own.tag $all.tag .root.Chart.AppVersion }}{{ with $digest }}@{{ . }}{{ end }}
{{- end }}
