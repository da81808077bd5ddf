{{/* The webhook's settings, as JSON. */}}
{{- define "smeshery.webhookSettings" -}}
{{- $h := .root.Values.webhook }}{{ $out := dict }}
{{- if .w.ports.grpc }}
  {{- if $h.secret }}{{ $out = dict "webhook-url-file" "/secrets/webhook-url" "webhook-heartbeat" $h.heartbeat }}{{ end }}
  {{- if $h.heartbeatSecret }}{{ $_ := set $out "heartbeat-url-file" "/secrets/heartbeat-url" }}{{ end }}
{{- end }}
{{- toJson $out }}
{{- end }}

{{/* Its files in /secrets. */}}
{{- define "smeshery.webhookSecrets" -}}
{{- $h := .root.Values.webhook }}
{{- if .w.ports.grpc }}
  {{- include "smeshery.secretFile" (list $h.secret "url" "webhook-url") }}
  {{- include "smeshery.secretFile" (list $h.heartbeatSecret "url" "heartbeat-url") }}
{{- end }}
{{- end }}
