{{/*
A new version of the credentials, as JSON. It has a seed for passwords and keys, and the files of certificates. The
keys of their CAs are not stored. It takes a list of the context and the version.
*/}}
{{- define "smeshery.newCredentials" -}}
{{- $root := first . }}{{ $days := 3650 }}
{{- $prefix := include "smeshery.fullname" $root }}{{ $namespace := include "smeshery.namespace" $root }}
{{- $apiHosts := list (print $prefix "-private-api") (include "smeshery.host" (list $root "private-api")) "localhost" }}
{{- $natsHosts := list }}
{{- range list "svc" "svc.cluster.local" (include "smeshery.serviceDomain" $root) | uniq }}
  {{- $natsHosts = append $natsHosts (printf "%s-nats.%s.%s" $prefix $namespace .) }}
  {{- $natsHosts = append $natsHosts (printf "*.%s-nats-routes.%s.%s" $prefix $namespace .) }}
{{- end }}
{{- $loopback := list "127.0.0.1" "::1" }}

{{- $apiCA := genCAWithKey (printf "CA %d of the private API" (last .)) $days (genPrivateKey "ecdsa") }}
{{- $natsCA := genCAWithKey (printf "CA %d of NATS" (last .)) $days (genPrivateKey "ecdsa") }}
{{- $api := genSignedCertWithKey "api-gateway" $loopback $apiHosts $days $apiCA (genPrivateKey "ecdsa") }}
{{- $operator := genSignedCertWithKey "kubernetes-operator" nil nil $days $apiCA (genPrivateKey "ecdsa") }}
{{- $nats := genSignedCertWithKey "nats" $loopback $natsHosts $days $natsCA (genPrivateKey "ecdsa") }}

{{- $pairs := dict }}
{{- range $name, $pair := dict "api" $api "operator" $operator "nats" $nats }}
  {{- $_ := set $pairs (print $name ".crt") $pair.Cert }}
  {{- $_ := set $pairs (print $name ".key") $pair.Key }}
{{- end }}
{{- $authorities := dict "api-ca.crt" $apiCA.Cert "nats-ca.crt" $natsCA.Cert }}
{{- dict "seed" (randAlphaNum 48) "pairs" $pairs "authorities" $authorities | toJson }}
{{- end }}

{{/*
Adds the certificate of Postgres to a version that lacks it. It has a CA of its own, because the keys of the other CAs
are gone. It takes a list of the context, the number of the version, and the version as a dict.
*/}}
{{- define "smeshery.addPostgresCertificate" -}}
{{- $root := first . }}{{ $version := last . }}{{ $days := 3650 }}
{{- if not (hasKey $version.pairs "postgres.crt") }}
  {{- $hosts := list }}
  {{- range list "svc" "svc.cluster.local" (include "smeshery.serviceDomain" $root) | uniq }}
    {{- $hosts = append $hosts (printf "%s-postgres.%s.%s" (include "smeshery.fullname" $root) (include "smeshery.namespace" $root) .) }}
  {{- end }}
  {{- $ca := genCAWithKey (printf "CA %d of Postgres" (index . 1)) $days (genPrivateKey "ecdsa") }}
  {{- $pair := genSignedCertWithKey "postgres" (list "127.0.0.1" "::1") $hosts $days $ca (genPrivateKey "ecdsa") }}
  {{- $_ := merge $version.pairs (dict "postgres.crt" $pair.Cert "postgres.key" $pair.Key) }}
  {{- $_ := set $version.authorities "postgres-ca.crt" $ca.Cert }}
{{- end }}
{{- end }}

{{/*
Not empty if an upgrade replaces the credentials at once. Running pods get their files at different times, and would
refuse each other meanwhile, so they must stop. An older version is refused, because it means a forgotten value. It takes
the chart's context.
*/}}
{{- define "smeshery.replacesCredentials" -}}
{{- $versions := toStrings .Values.credentialVersions }}
{{- $name := print (include "smeshery.fullname" .) "-credentials" }}
{{- $installed := and .Values.generateCredentials (lookup "v1" "Secret" (include "smeshery.namespace" .) $name).data }}
{{- with get ($installed | default dict) "versions" | b64dec | splitList "," | compact }}
  {{- $isNextAccepted := has (first $versions) . }}
  {{- $isCurrentKept := has (first .) $versions }}
  {{- if and $isNextAccepted $isCurrentKept }}
  {{- else if gt (first $versions | atoi) (first . | atoi) -}}
    true
  {{- else }}
    {{- fail (printf "credentialVersions: [%s] cannot follow [%s]; keep that value, or set a higher version to rotate" (join "," $versions) (join "," .)) }}
  {{- end }}
{{- end }}
{{- end }}
