{{/* How the values of a kind of pods are found. These templates take the dict of _objects.tpl, unless they say otherwise. */}}

{{/*
The values of a component's pods, as JSON. From weakest to strongest they are those in global, at the top, and in w.
Maps are merged and lists are replaced, except that w adds its volumes and mounts.
*/}}
{{- define "smeshery.podValues" -}}
{{- $v := .root.Values }}{{ $isWorker := (.w).role }}
{{- $global := pick $v.global "nodeSelector" "runtimeClassName" "hostUsers" "revisionHistoryLimit" }}
{{- $top := pick $v "resources" "podLabels" "podAnnotations" "deploymentAnnotations" "nodeSelector" "tolerations" "affinity"
  "topologySpreadConstraints" "runtimeClassName" "securityContext" "containerSecurityContext" "automountServiceAccountToken"
  "enableServiceLinks" "extraEnv" "extraEnvFrom" "extraArgs" "extraContainers" "volumes" "volumeMounts" "podDnsPolicy"
  "podDnsConfig" "hostAliases" "startupProbe" "livenessProbe" "readinessProbe" "strategy" "revisionHistoryLimit"
  "podDisruptionBudget" "storageClass" "imagePullSecrets" }}

{{- $out := dict }}
{{- range $layer := list $global $top }}
  {{- range $key, $value := $layer }}
    {{- $isUnset := has (toJson $value) (list "null" `""` "{}" "[]") }}
    {{- if not $isUnset }}{{ $_ := mergeOverwrite $out (dict $key (deepCopy $value)) }}{{ end }}
  {{- end }}
{{- end }}
{{- $own := .w | default dict | toJson | fromJson }}
{{- range $key := list "volumes" "volumeMounts" }}
  {{- $_ := set $own $key (concat (get $out $key | default list) (get $own $key | default list)) }}
{{- end }}
{{- $_ := mergeOverwrite $out $own }}
{{- if $isWorker }}{{ include "smeshery.withoutSecrets" $out }}{{ else }}{{ toJson $out }}{{ end }}
{{- end }}

{{/*
It takes the values of the operator's workers, and returns them as JSON, without anything that could carry a Secret. The
operator could read that through a pod, so the admission policy in operator-pods.yaml refuses it.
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

{{/*
The resources of a container, as JSON. The dict may also have:
  requests   the key in defaultRequests, if that is neither the kind of w nor the component
  auxiliary  true for a pod that only helps the node. Without limits, it has the limits of the largest service.
*/}}
{{- define "smeshery.resources" -}}
{{- $v := .root.Values }}
{{- $given := (include "smeshery.podValues" . | fromJson).resources | default dict }}
{{- $limits := $given.limits | default dict }}
{{- if .auxiliary }}
  {{- $largest := eq $v.mode "single" | ternary $v.single $v.services.consensus }}
  {{- $_ := merge $limits (pick (dig "resources" "limits" dict $largest) "cpu" "memory") }}
{{- end }}
{{- $requests := dict }}
{{- range $resource, $amount := get $v.defaultRequests (coalesce .requests (.w).kind .name) | default dict }}
  {{- /* Kubernetes refuses a request above the limit. */}}
  {{- $limit := get $limits $resource | default $amount }}
  {{- $exceeds := gt (include "smeshery.quantity" $amount | float64) (include "smeshery.quantity" $limit | float64) }}
  {{- $_ := set $requests $resource (ternary $limit $amount $exceeds) }}
{{- end }}
{{- range $resource, $amount := $given.requests }}
  {{- if kindIs "invalid" $amount }}{{ $_ := unset $requests $resource }}{{ else }}{{ $_ := set $requests $resource $amount }}{{ end }}
{{- end }}
{{- $out := dict "requests" $requests }}
{{- with $limits }}{{ $_ := set $out "limits" . }}{{ end }}
{{- toJson $out }}
{{- end }}

{{/* It takes a quantity of Kubernetes, such as 500m or 3Gi, and returns its number. */}}
{{- define "smeshery.quantity" -}}
{{- $factors := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
{{- $unit := regexFind "[A-Za-z]+$" (toString .) }}
{{- mulf (toString . | trimSuffix $unit) (get $factors $unit | default 1) }}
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
