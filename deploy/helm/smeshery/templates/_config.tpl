{{/* The URL of the database, without a user. */}}
{{- define "smeshery.database" -}}
{{- $url := .Values.postgres.url | default (printf "postgres://%s:5432/postgres" (include "smeshery.host" (list . "postgres"))) }}
{{- $url }}{{ contains "?" $url | ternary "&" "?" }}passfile=/secrets/pgpass
{{- if or .Values.postgres.caSecret (not .Values.postgres.url) }}&sslmode=verify-full&sslrootcert=/secrets/postgres-ca.crt{{ end }}
{{- end }}

{{/* The number of identities whose keys the chart's pods create. Mode split has no disk of its own for their data. */}}
{{- define "smeshery.identityCount" -}}
{{- $count := .Values.identities.count }}
{{- if kindIs "invalid" $count }}{{ eq .Values.mode "single" | ternary 1 0 }}{{ else }}{{ int $count }}{{ end }}
{{- end }}

{{/* Not empty if machines outside of the cluster can join as workers. */}}
{{- define "smeshery.workersPublished" -}}
{{- if ne .Values.workers.service.type "ClusterIP" }}true{{ end }}
{{- end }}

{{/* Not empty if the node has identities, or can get them from the operator. */}}
{{- define "smeshery.smeshes" -}}
{{- if or (include "smeshery.identityCount" . | int) .Values.operator.enabled }}true{{ end }}
{{- end }}

{{/* All other listeners have no host, and so accept both families. A peer starts if it can open one of these. */}}
{{- define "smeshery.peerListeners" -}}
listen: [/ip4/0.0.0.0/tcp/7513, "/ip6/::/tcp/7513"]
{{- end }}

{{/* The configuration file of the workload w; advertise is the address of one of its pods. */}}
{{- define "smeshery.config" -}}
{{- $v := .root.Values }}{{ $ports := .w.ports }}
{{- $own := dict "metrics-listener" ":9090" "post-init-keys" $v.identities.initialize }}
{{- $api := dict "grpc-public-listener" ":9092" "grpc-json-listener" ":9070" "grpc-private-listener" "" "grpc-post-listener" "" }}
{{- $p2p := dict "disable-natport" true }}
{{- $data := dict "smeshing-opts-numunits" (include "smeshery.units" .root | int64) }}

{{- if eq $v.mode "single" }}
  {{- $_ := set $own "log-file" "/dev/stderr" }}
{{- else }}
  {{- $_ := set $own "targets" (list .w.service) }}
  {{- $_ := set $own "database" (include "smeshery.database" .root) }}
  {{- $_ := set $own "nats" ($v.nats.url | default (printf "nats://%s:4222" (include "smeshery.host" (list .root "nats")))) }}
  {{- $_ := set $own "nats-credentials" "/secrets" }}
  {{- if or $v.nats.caSecret (not $v.nats.url) }}{{ $_ := set $own "nats-tls-ca-cert" "/secrets/nats-ca.crt" }}{{ end }}
{{- end }}
{{- $_ := merge $own (include "smeshery.consoleSettings" . | fromJson) (include "smeshery.webhookSettings" . | fromJson) }}
{{- $_ := merge $own (include "smeshery.backupSettings" . | fromJson) }}
{{- if $ports.bootstrap }}{{ $_ := set $own "bootstrap-listener" ":8080" }}{{ end }}
{{- if and $ports.bootstrap $v.networkServices.bootstrap.signed }}{{ $_ := set $own "bootstrap-key-file" "/secrets/bootstrap.key" }}{{ end }}
{{- /* The migration restores the checkpoint with the configuration of state. */}}
{{- with and (or $ports.bootstrap (eq .w.service "state")) (include "smeshery.checkpointFile" .root) }}{{ $_ := set $own "checkpoint-file" . }}{{ end }}
{{- if or $ports.post $ports.private }}
  {{- $_ := merge $api (dict "grpc-tls-cert" "/secrets/tls.crt" "grpc-tls-key" "/secrets/tls.key") }}
{{- end }}
{{- if $ports.workers }}{{ $_ := set $own "worker-listener" ":9097" }}{{ end }}
{{- if $ports.post }}
  {{- $_ := merge $api (dict "grpc-tls-listener" ":9095" "grpc-tls-ca-cert" "/secrets/post-services-ca.crt") }}
{{- end }}
{{- if $ports.private }}
  {{- if $v.operator.enabled }}{{ $_ := set $own "kubernetes-operator" true }}{{ end }}
  {{- $_ := set $api "grpc-private-listener" ":9093" }}
  {{- $_ := merge $own (dict "private-api-auth" "mtls" "private-api-ca-cert" "/secrets/operators-ca.crt") }}
{{- end }}
{{- if eq .w.service "activation" }}{{ $_ := set $own "key-transfer-secret-file" "/secrets/key-transfer" }}{{ end }}
{{- if and $ports.p2p $v.p2p.keySecret }}{{ $_ := set $p2p "datadir" "/tmp" }}{{ end }}
{{- if and $ports.p2p $v.p2p.serveBandwidth }}{{ $_ := set $own "serve-bandwidth" (int64 $v.p2p.serveBandwidth) }}{{ end }}
{{- with .advertise }}{{ $_ := set $p2p "advertise-address" (list .) }}{{ end }}

{{- $smeshes := not (empty (include "smeshery.smeshes" .root)) }}
{{- if not $smeshes }}{{ $_ := set $own "identities" 0 }}{{ end }}
{{- $smeshing := dict "smeshing-start" $smeshes "smeshing-coinbase" $v.coinbase "smeshing-opts" $data }}
{{- $chart := dict "main" (dict "data-folder" "/data/node") "smeshery" $own "api" $api "p2p" $p2p "smeshing" $smeshing }}
{{- include "smeshery.disjoint" (list "config" $v.config $chart) }}
{{- $defaults := dict "p2p" (include "smeshery.peerListeners" . | fromYaml) }}
{{- $namesPoETs := hasKey ((include "smeshery.settings" .root | fromJson).main | default dict) "poet-servers" }}
{{- with and (not $namesPoETs) (include "smeshery.poetServers" .root | fromJsonArray) }}{{ $_ := set $defaults "main" (dict "poet-servers" .) }}{{ end }}
{{- /* Behind a proxy all clients would share the limit of one address. Another type of Service bypasses the proxy. */}}
{{- if and $ports.bootstrap ($v.networkServices.bootstrap.ingress).host (eq $v.networkServices.bootstrap.service.type "ClusterIP") }}{{ $_ := set $defaults "smeshery" (dict "bootstrap-bandwidth" 0) }}{{ end }}
{{- if $ports.workers }}
  {{- $service := print (include "smeshery.host" (list .root "workers")) ":9097" }}
  {{- $_ := merge $defaults (dict "smeshery" (dict "worker-addresses" (list $service))) }}
{{- end }}
{{- if and $ports.workers $v.operator.enabled (not (hasKey ($v.config.smeshery | default dict) "gpu-workers")) }}
  {{- /* The storage workers resolve this name in their own namespace. */}}
  {{- $_ := set $defaults.smeshery "gpu-workers" (list (print (include "smeshery.fullname" .root) "-gpu-workers")) }}
{{- end }}
{{- include "smeshery.configJSON" (list .root $defaults $chart) }}
{{- end }}

{{/* Fails if the user's settings contradict the chart's. It takes their path, and both. */}}
{{- define "smeshery.disjoint" -}}
{{- $path := index . 0 }}{{ $user := index . 1 }}
{{- range $key, $value := index . 2 }}
  {{- if and (kindIs "map" $value) (kindIs "map" (get $user $key)) }}
    {{- include "smeshery.disjoint" (list (print $path "." $key) (get $user $key) $value) }}
  {{- else if and (hasKey $user $key) (not (deepEqual $value (get $user $key))) }}
    {{- fail (printf "%s.%s is set by the chart; remove it, and see values.yaml" $path $key) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A source of a projected volume. It takes a Secret's name, a key and the file's name. */}}
{{- define "smeshery.secretFile" -}}
{{- with index . 0 }}
- secret: {name: {{ . }}, items: [{key: {{ index $ 1 }}, path: {{ index $ 2 }}}]}
{{- end }}
{{- end }}

{{/* The files in /secrets of the workload w: only its own credentials. */}}
{{- define "smeshery.secrets" -}}
{{- $v := .root.Values }}{{ $generated := print (include "smeshery.fullname" .root) "-credentials" }}
{{- if eq $v.mode "split" }}
  {{- $key := print .w.service ".nk" }}
  {{- include "smeshery.secretFile" (list $generated (print .w.service ".pgpass") "pgpass") }}
  {{- include "smeshery.postgresCA" .root }}
  {{- include "smeshery.secretFile" (list ($v.nats.keySecret | default $generated) $key $key) }}
  {{- include "smeshery.secretFile" (list $v.nats.caSecret "ca.crt" "nats-ca.crt") }}
  {{- if not $v.nats.url }}{{ include "smeshery.secretFile" (list $generated "nats-ca.crt" "nats-ca.crt") }}{{ end }}
{{- end }}
{{- include "smeshery.consoleSecrets" . }}
{{- include "smeshery.webhookSecrets" . }}
{{- include "smeshery.backupSecrets" . }}
{{- if and .w.ports.bootstrap $v.networkServices.bootstrap.signed }}
  {{- include "smeshery.secretFile" (list $v.networkServices.keySecret "bootstrap.key" "bootstrap.key") }}
{{- end }}
{{- if eq .w.service "activation" }}
  {{- include "smeshery.secretFile" (list $generated "key-transfer" "key-transfer") }}
{{- end }}
{{- if and .w.ports.private (not $v.privateAPI.caSecret) }}
  {{- include "smeshery.secretFile" (list $generated "api.crt" "tls.crt") }}
  {{- include "smeshery.secretFile" (list $generated "api.key" "tls.key") }}
  {{- include "smeshery.secretFile" (list $generated "api-ca.crt" "operators-ca.crt") }}
{{- else if or .w.ports.post .w.ports.private }}
  {{- include "smeshery.secretFile" (list $v.certificateSecret "tls.crt" "tls.crt") }}
  {{- include "smeshery.secretFile" (list $v.certificateSecret "tls.key" "tls.key") }}
  {{- include "smeshery.secretFile" (list $v.postServices.caSecret "ca.crt" "post-services-ca.crt") }}
  {{- include "smeshery.secretFile" (list $v.privateAPI.caSecret "ca.crt" "operators-ca.crt") }}
{{- end }}
{{- end }}

{{/* The files in /secrets of the operator, which has no credentials for Postgres or NATS. */}}
{{- define "smeshery.operatorSecrets" -}}
{{- $generated := print (include "smeshery.fullname" .) "-credentials" }}{{ $own := .Values.operator.certificateSecret }}
{{- include "smeshery.secretFile" (list $generated "key-transfer" "key-transfer") }}
{{- range $file, $key := dict "ca.crt" "api-ca.crt" "tls.crt" "operator.crt" "tls.key" "operator.key" }}
  {{- include "smeshery.secretFile" (ternary (list $generated $key $file) (list $own $file $file) (empty $own)) }}
{{- end }}
{{- end }}

{{/* The files in /secrets of pods that log in as the database's owner. */}}
{{- define "smeshery.ownerSecrets" -}}
{{- include "smeshery.secretFile" (list (.Values.postgres.ownerSecret | default (print (include "smeshery.fullname" .) "-credentials")) "pgpass" "pgpass") }}
{{- include "smeshery.postgresCA" . }}
{{- end }}

{{/* The file with the CA of Postgres; none if an external server has a public CA, or no TLS. */}}
{{- define "smeshery.postgresCA" -}}
{{- if .Values.postgres.url }}
  {{- include "smeshery.secretFile" (list .Values.postgres.caSecret "ca.crt" "postgres-ca.crt") }}
{{- else }}
  {{- include "smeshery.secretFile" (list (print (include "smeshery.fullname" .) "-credentials") "postgres-ca.crt" "postgres-ca.crt") }}
{{- end }}
{{- end }}
