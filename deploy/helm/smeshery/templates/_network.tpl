{{/*
The services of a network that do not depend on the node, as YAML by name. Each has its values, and:
  kind      bootnode, poet or certifier
  port      its listener for clients
  siblings  the sorted names of all of its kind
*/}}
{{- define "smeshery.networkServices" -}}
{{- $n := .Values.networkServices }}{{ $out := dict }}
{{- range list (list "bootnode" 7513 $n.bootnodes) (list "poet" 10010 $n.poets) }}
  {{- $fixed := dict "kind" (index . 0) "port" (index . 1) "replicas" 1 }}{{ $all := index . 2 }}
  {{- range $name, $own := $all.instances }}
    {{- $_ := set $out (print $fixed.kind "-" $name) (mergeOverwrite (omit $all "instances" | deepCopy) $own $fixed) }}
  {{- end }}
{{- end }}
{{- if $n.certifier.enabled }}
  {{- $replicas := include "smeshery.replicas" (dict "root" . "w" $n.certifier) | int }}
  {{- $_ := set $out "certifier" (merge (dict "kind" "certifier" "port" 8080 "replicas" $replicas) (omit $n.certifier "config" "replicas")) }}
{{- end }}
{{- range $w := $out }}
  {{- $siblings := list }}
  {{- range $name, $other := $out }}{{ if eq $other.kind $w.kind }}{{ $siblings = append $siblings $name }}{{ end }}{{ end }}
  {{- $_ := set $w "siblings" $siblings }}
{{- end }}
{{- toYaml $out }}
{{- end }}

{{/* A label selector for all services of the kind of w. */}}
{{- define "smeshery.siblings" -}}
matchLabels: {{- include "smeshery.selector" (dict "root" .root) | nindent 2 }}
matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: {{ toJson .w.siblings }}}]
{{- end }}

{{/* The release's PoETs with the network's times, as JSON for main.poet-servers. */}}
{{- define "smeshery.poetServers" -}}
{{- $out := list }}
{{- range $name, $poet := .Values.networkServices.poets.instances }}
  {{- if not (or $poet.phaseShift $poet.cycleGap) }}
    {{- $out = append $out (dict "address" (printf "http://%s:10010" (include "smeshery.host" (list $ (print "poet-" $name))))) }}
  {{- end }}
{{- end }}
{{- toJson $out }}
{{- end }}

{{/* The configuration of a bootnode or a PoET: the network's settings, with the argument own instead of what is meant for the node. */}}
{{- define "smeshery.networkConfig" -}}
{{- $v := .root.Values }}
{{- $chart := dict "main" (dict "data-folder" "/data/node") "smeshery" (dict "metrics-listener" ":9090") }}
{{- $_ := set $chart "smeshing" (dict "smeshing-start" false "smeshing-coinbase" $v.coinbase) }}
{{- include "smeshery.configJSON" (list .root (.defaults | default dict) (mergeOverwrite $chart .own)) }}
{{- end }}

{{- define "smeshery.bootnodeConfig" -}}
{{- $p2p := dict "p2p-bootnode" true "advertise-address" (list .w.advertise) "disable-natport" true "direct" list }}
{{- $_ := merge $p2p (include "smeshery.peerListeners" . | fromYaml) }}
{{- $api := dict "grpc-public-listener" "" "grpc-json-listener" "" "grpc-private-listener" "" "grpc-post-listener" "" }}
{{- $own := dict "p2p" $p2p "api" $api "smeshery" (dict "log-file" "/dev/stderr" "p2p-key-file" "/secrets/key") }}
{{- /* With a fraction below 1, the first peers would stay for ever, and new members would be refused. */}}
{{- include "smeshery.networkConfig" (dict "root" .root "own" $own "defaults" (dict "p2p" (dict "inbound-fraction" 2))) }}
{{- end }}

{{- define "smeshery.poetConfig" -}}
{{- $n := .root.Values.networkServices }}{{ $own := dict "targets" (list "poet") "poet-listener" ":10010" }}
{{- if $n.keySecret }}{{ $_ := set $own "poet-key-file" "/secrets/key" }}{{ end }}
{{- with $n.certifier.url }}{{ $_ := merge $own (dict "poet-certifier-url" . "poet-certifier-key-file" "/config/certifier.pub") }}{{ end }}
{{- $times := dict }}
{{- with .w.phaseShift }}{{ $_ := set $times "phase-shift" . }}{{ end }}
{{- /* Only identities use the grace period, but it must be shorter than the gap. */}}
{{- with .w.cycleGap }}{{ $_ := set $times "cycle-gap" . }}{{ $_ := set $times "grace-period" "0s" }}{{ end }}
{{- $sections := dict "smeshery" $own }}
{{- with $times }}{{ $_ := set $sections "poet" . }}{{ end }}
{{- /* Behind a proxy all clients would share the limit of one address. Another type of Service bypasses the proxy. */}}
{{- $defaults := and (.w.ingress).host (eq .w.service.type "ClusterIP") (dict "smeshery" (dict "poet-registrations" 0)) }}
{{- include "smeshery.networkConfig" (dict "root" .root "own" $sections "defaults" $defaults) }}
{{- end }}

{{- define "smeshery.certifierConfig" -}}
{{- $user := .root.Values.networkServices.certifier.config }}{{ $chart := dict "listen" ":8080" "metrics" ":9090" "signing_key_file" "/secrets/key" }}
{{- include "smeshery.disjoint" (list "networkServices.certifier.config" $user (merge (dict "signing_key" "") $chart)) }}
{{- merge $chart $user | toRawJson }}
{{- end }}
