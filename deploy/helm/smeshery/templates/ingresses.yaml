{{- $v := .Values }}{{ $hosts := list $v.console.host }}
{{- $all := list (dict "name" "api" "port" "json" "w" $v.api.ingress) (dict "name" "api" "suffix" "-grpc" "port" "grpc" "w" $v.api.grpcIngress) }}
{{- if $v.networkServices.bootstrap.enabled }}
  {{- $all = append $all (dict "name" "bootstrap-api" "port" "bootstrap" "w" $v.networkServices.bootstrap.ingress) }}
{{- end }}
{{- range $name, $w := include "smeshery.networkServices" . | fromYaml }}
  {{- $all = append $all (dict "name" $name "port" $w.kind "w" $w.ingress) }}
{{- end }}
{{- range $all }}
  {{- with (.w).host }}
    {{- if has . $hosts }}{{ fail (printf "two Ingresses have the host %s, expected a host for each service" .) }}{{ end }}
    {{- $hosts = append $hosts . }}
  {{- end }}
  {{- include "smeshery.ingress" (set . "root" $) }}
{{- end }}
