{{- $spec := .Files.Get "rules/smeshery.rules.yml" | fromYaml }}
{{- range $rule := (first $spec.groups).rules }}
{{- $entry := $rule.annotations.runbook_url | splitList "#" | last }}
{{- $_ := set $rule.annotations "runbook_url" (print $.Values.runbookURL "#" $entry) }}
{{- if $.Values.alertmanagerConfig.enabled }}
{{- $_ := set $rule.labels "namespace" $.Release.Namespace }}
{{- end }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}-rules
  labels: {{ toJson .Values.ruleLabels }}
spec: {{- toYaml $spec | nindent 2 }}
