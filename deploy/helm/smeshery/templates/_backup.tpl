{{/* These take the dict of a workload. Only the pods with the keys get the settings and credentials of backups. */}}

{{- define "smeshery.backsUp" -}}
{{- if and .root.Values.backup.destination (has .w.service (list "activation" "all")) }}true{{ end }}
{{- end }}

{{- define "smeshery.backupSettings" -}}
{{- $backup := .root.Values.backup }}
{{- if ne (empty $backup.destination) (empty $backup.recipients) }}
  {{- fail "set both backup.destination and backup.recipients; see docs/operations/backups.md" }}
{{- end }}
{{- $settings := dict "backup-destination" $backup.destination "backup-recipients" $backup.recipients "backup-interval" $backup.interval }}
{{- if include "smeshery.backsUp" . }}{{ toJson $settings }}{{ else }}{}{{ end }}
{{- end }}

{{/* The Secret is optional, because a fault of the backups must not keep a pod from signing. */}}
{{- define "smeshery.backupSecrets" -}}
{{- with and (include "smeshery.backsUp" .) .root.Values.backup.credentialsSecret }}
- secret: {name: {{ . }}, optional: true, items: [{key: credentials, path: backup-credentials}]}
{{- end }}
{{- end }}
