{{/* Converts matchers of Alertmanager's own file, such as problem=~"A|B", to those of an AlertmanagerConfig. */}}
{{- define "monitoring.matchers" -}}
{{- $all := list }}
{{- range $matcher := . }}
{{- $pieces := splitList "\"" $matcher }}
{{- $name := regexFind "^\\w+" (first $pieces) }}
{{- $all = append $all (dict "name" $name "matchType" (trimPrefix $name (first $pieces)) "value" (index $pieces 1)) }}
{{- end }}
{{- toJson $all }}
{{- end }}
