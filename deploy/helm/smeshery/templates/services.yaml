{{- $v := .Values }}
{{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
{{- $c := dict "root" $ "name" $name }}
---
apiVersion: v1
kind: Service
{{- $labels := dict }}
{{- if $w.ports.bootstrap }}{{ $labels = dict "smeshery.io/network-service" "bootstrap" }}{{ end }}
{{ include "smeshery.service" (dict "root" $ "name" $name "labels" $labels) }}
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: metrics, port: 9090}]

{{- /* Services for clients, by name; ports has their node ports. */}}
{{- $services := dict }}
{{- if $w.ports.grpc }}
  {{- $s := $v.api.service }}
  {{- $_ := set $services "api" (dict "values" $s "ports" (dict "grpc" $s.nodePort "json" $s.jsonNodePort)) }}
{{- end }}
{{- range list (list "bootstrap-api" "bootstrap" $v.networkServices.bootstrap) (list "post-services" "post" $v.postServices) (list "private-api" "private" $v.privateAPI) (list "workers" "workers" $v.workers) }}
  {{- $port := index . 1 }}{{ $s := (index . 2).service }}
  {{- if hasKey $w.ports $port }}{{ $_ := set $services (index . 0) (dict "values" $s "ports" (dict $port $s.nodePort)) }}{{ end }}
{{- end }}
{{- range $i := until (hasKey $w.ports "p2p" | ternary (int $w.replicas) 0) }}
  {{- $s := $v.p2p.service }}{{ $pod := printf "%s-%s-%d" (include "smeshery.fullname" $) $name $i }}
  {{- $_ := set $services (print "p2p-" $i) (dict "values" $s "ports" (dict "p2p" (and $s.nodePort (add $s.nodePort $i))) "pod" $pod) }}
{{- end }}
{{- range $service, $s := $services }}
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" (dict "root" $ "name" $service "service" $s.values) }}
  {{- if or $s.pod (eq $v.mode "single") }}
  {{- /* No other pod could do better, and a node that syncs is not ready. */}}
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "smeshery.selector" $c | nindent 4 }}
    {{- with $s.pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  ports:
    {{- range $port, $nodePort := $s.ports }}
    - {name: {{ $port }}, port: {{ get $w.ports $port }}{{ with $nodePort }}, nodePort: {{ . }}{{ end }}}
    {{- end }}
{{- end }}
{{- end }}
