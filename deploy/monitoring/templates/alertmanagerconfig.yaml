{{- if .Values.alertmanagerConfig.enabled }}
{{- $config := .Files.Get "alertmanager/alertmanager.yml" | fromYaml }}
apiVersion: monitoring.coreos.com/v1alpha1
kind: AlertmanagerConfig
metadata:
  name: {{ .Release.Name }}-alerts
  labels: {{ toJson .Values.alertmanagerConfig.labels }}
spec:
  {{- with .Values.alertmanagerConfig.receiver }}
  {{- $route := first $config.route.routes }}
  receivers:
    - {{ merge (dict "name" $route.receiver) . | toJson }}
  route:
    receiver: {{ $route.receiver }}
    matchers: {{ include "monitoring.matchers" $route.matchers }}
    groupBy: {{ toJson $route.group_by }}
    groupWait: {{ $route.group_wait }}
    routes:
      {{- range $route.routes }}
      - matchers: {{ include "monitoring.matchers" .matchers }}
        groupWait: {{ .group_wait }}
      {{- end }}
  {{- end }}
  inhibitRules:
    {{- range $config.inhibit_rules }}
    - sourceMatch: {{ include "monitoring.matchers" .source_matchers }}
      targetMatch: {{ include "monitoring.matchers" .target_matchers }}
      {{- with .equal }}
      equal: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
