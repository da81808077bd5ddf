{{/* Not empty if the console is published. Otherwise it stays on the loopback address of its pod. */}}
{{- define "smeshery.consolePublished" -}}
{{- if or .Values.console.host (ne .Values.console.service.type "ClusterIP") }}true{{ end }}
{{- end }}

{{/* The console's settings, as JSON. */}}
{{- define "smeshery.consoleSettings" -}}
{{- $c := .root.Values.console }}{{ $out := dict }}
{{- if and (include "smeshery.consolePublished" .root) .w.ports.grpc }}
  {{- $out = dict "console-listener" ":10088" }}
  {{- if $c.proxy.networks }}
    {{- $_ := merge $out (dict "console-auth" "proxy" "console-proxies" $c.proxy.networks "console-operators" $c.proxy.operators) }}
    {{- $_ := merge $out (dict "console-user-header" $c.proxy.userHeader "console-groups-header" $c.proxy.groupsHeader) }}
  {{- else }}
    {{- $_ := merge $out (dict "console-auth" "session" "console-operator-token-file" "/secrets/console-operator" "console-viewer-token-file" "/secrets/console-viewer") }}
  {{- end }}
{{- else if and .w.ports.grpc (not (dig "smeshery" "console-auth" "" .root.Values.config)) }}
  {{- /* Kubernetes decides who may forward a port to the loopback address of a pod. */}}
  {{- $out = dict "console-auth" "forwarded" }}
{{- end }}
{{- toJson $out }}
{{- end }}

{{/* Its files in /secrets. */}}
{{- define "smeshery.consoleSecrets" -}}
{{- $c := .root.Values.console }}
{{- if and (include "smeshery.consolePublished" .root) .w.ports.grpc }}
  {{- include "smeshery.secretFile" (list $c.tokenSecret "operator" "console-operator") }}
  {{- include "smeshery.secretFile" (list $c.tokenSecret "viewer" "console-viewer") }}
{{- end }}
{{- end }}
