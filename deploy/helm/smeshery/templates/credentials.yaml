{{- if and (eq .Values.mode "split") .Values.generateCredentials }}
{{- /* Passwords are derived from seeds that no pod has, so that a release can add services. */}}
{{- $prefix := include "smeshery.fullname" . }}
{{- $old := lookup "v1" "Secret" (include "smeshery.namespace" .) (print $prefix "-credentials") }}
{{- $seed := dig "data" "seed" "" $old | b64dec | default (randAlphaNum 48) }}
{{- /* Each version has its own seed, so that a Secret that has leaked does not reveal later passwords. */}}
{{- $versionSeeds := dict }}
{{- range .Values.postgres.passwordVersions }}
  {{- $key := printf "postgres-seed-%d" (int .) }}
  {{- $_ := set $versionSeeds $key (dig "data" $key "" $old | default (randAlphaNum 48 | b64enc)) }}
{{- end }}
{{- $lines := dict }}
{{- range $role := list "reader" "activation" "bootstrap" "consensus" "gossip" "poet" "state" }}
  {{- range $version := $.Values.postgres.passwordVersions }}
    {{- $password := printf "postgres-seed-%d" (int $version) | get $versionSeeds | print $role "/" | sha256sum }}
    {{- $_ := set $lines $role (printf "%s*:*:*:smeshery_%s:%s\n" (get $lines $role) $role $password) }}
  {{- end }}
{{- end }}
apiVersion: v1
kind: Secret
{{- /* The database's volume stays, too, and has the owner's password. */}}
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "credentials" "keep" true) | nindent 2 }}
data:
  seed: {{ b64enc $seed }}
  {{- toYaml $versionSeeds | nindent 2 }}
  pgpass: {{ printf "*:*:*:*:%s\n" (print "postgres/owner/" $seed | sha256sum) | b64enc }}
  services.pgpass: {{ values $lines | sortAlpha | join "" | b64enc }}
  {{- range $service := keys .Values.services | sortAlpha }}
  {{- if ne $service "post-worker" }}
  {{ $service }}.pgpass: {{ print $lines.reader (get $lines $service) | b64enc }}
  {{- end }}
  {{- /* A key for NATS is rotated in the Secret, so an upgrade keeps it. */}}
  {{ $service }}.nk: {{ dig "data" (print $service ".nk") "" $old | default (randAlphaNum 48 | sha256sum | b64enc) }}
  {{- end }}
  {{- /* An upgrade must not undo a rotation. */}}
  key-transfer: {{ dig "data" "key-transfer" "" $old | default (print "key-transfer/" $seed | sha256sum | b64enc) }}
  {{- /* For the operator's connection to the private API. The CA's key is not stored. */}}
  {{- if dig "data" "api-ca.crt" "" $old }}
  {{- pick $old.data "api-ca.crt" "api.crt" "api.key" "operator.crt" "operator.key" | toYaml | nindent 2 }}
  {{- else if and .Values.operator.enabled (not .Values.privateAPI.caSecret) }}
  {{- $ca := genCA "authority of the private API" 3650 }}
  {{- $hosts := list (print $prefix "-private-api") (include "smeshery.host" (list . "private-api")) "localhost" }}
  {{- $api := genSignedCert "api-gateway" (list "127.0.0.1" "::1") $hosts 3650 $ca }}
  {{- $operator := genSignedCert "kubernetes-operator" nil nil 3650 $ca }}
  {{- range $file, $pem := dict "api-ca.crt" $ca.Cert "api.crt" $api.Cert "api.key" $api.Key "operator.crt" $operator.Cert "operator.key" $operator.Key }}
  {{ $file }}: {{ b64enc $pem }}
  {{- end }}
  {{- end }}
  {{- /* Each is its own CA: Helm's certificates permit both usages, so with a common one a GPU worker could be a client. */}}
  {{- range $name := list "gpu-worker" "gpu-client" }}
  {{- if dig "data" (print $name ".crt") "" $old }}
  {{- pick $old.data (print $name ".crt") (print $name ".key") | toYaml | nindent 2 }}
  {{- else if $.Values.operator.enabled }}
  {{- $own := genSelfSignedCert $name nil (list $name) 3650 }}
  {{ $name }}.crt: {{ b64enc $own.Cert }}
  {{ $name }}.key: {{ b64enc $own.Key }}
  {{- end }}
  {{- end }}
{{- end }}
