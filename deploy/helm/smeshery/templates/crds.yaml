{{- if and .Values.operator.enabled .Values.crds.enabled }}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $definition := $.Files.Get $path | fromYaml }}{{ $name := $definition.metadata.name }}
{{- /*
All releases of a cluster share a definition, and Helm lets only one of them own it. If that release is older than this
one, its definition may lack fields. It is rendered then, so that Helm stops and names the release to upgrade first.
*/}}
{{- $installed := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- $annotations := dig "metadata" "annotations" dict $installed }}
{{- $owner := list (get $annotations "meta.helm.sh/release-namespace") (get $annotations "meta.helm.sh/release-name") }}
{{- $isOwner := deepEqual $owner (list $.Release.Namespace $.Release.Name) }}
{{- $version := get $annotations "smeshery.io/chart-version" | default "0.0.0-0" | semver }}
{{- $isOutdated := lt ($version.Compare (semver $.Chart.Version)) 0 }}
{{- if or $isOwner $isOutdated }}
{{- $c := dict "root" $ "objectName" $name "namespace" "" "keep" true }}
{{- $_ := set $c "annotations" (dict "smeshery.io/chart-version" $.Chart.Version) }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec: {{- toYaml $definition.spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
