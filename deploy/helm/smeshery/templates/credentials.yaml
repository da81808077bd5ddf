{{- if and (eq .Values.mode "split") .Values.generateCredentials }}
{{- $name := print (include "smeshery.fullname" .) "-credentials" }}
{{- $installed := (lookup "v1" "Secret" (include "smeshery.namespace" .) $name).data | default dict }}
{{- /* It refuses an older version. */}}
{{- $_ := include "smeshery.replacesCredentials" . }}
{{- $files := dict "versions" (join "," .Values.credentialVersions) }}

{{- /* No pod mounts a version itself. Passwords and keys derive from its seed, so that a release can add services. */}}
{{- $versions := list }}
{{- range .Values.credentialVersions }}
  {{- $key := printf "version-%d" (int .) }}
  {{- $version := or (get $installed $key | b64dec) (include "smeshery.newCredentials" (list $ (int .))) | fromJson }}
  {{- include "smeshery.addPostgresCertificate" (list $ (int .) $version) }}
  {{- $_ := set $files $key (toJson $version) }}
  {{- $versions = append $versions $version }}
{{- end }}

{{- /* Pods trust the CAs of all versions, and try the passwords of all versions. */}}
{{- $lines := dict }}
{{- range $version := $versions }}
  {{- range $file, $certificate := $version.authorities }}
    {{- $_ := set $files $file (print (get $files $file) $certificate) }}
  {{- end }}
  {{- range $role := list "reader" "activation" "bootstrap" "consensus" "gossip" "poet" "state" }}
    {{- $password := print "postgres/" $role "/" $version.seed | sha256sum }}
    {{- $_ := set $lines $role (printf "%s*:*:*:smeshery_%s:%s\n" (get $lines $role) $role $password) }}
  {{- end }}
{{- end }}
{{- $_ := set $files "services.pgpass" (values $lines | sortAlpha | join "") }}

{{- /* Keys and certificates are from the first version. */}}
{{- $current := first $versions }}
{{- $_ := merge $files $current.pairs }}
{{- $_ := set $files "key-transfer" (print "key-transfer/" $current.seed | sha256sum) }}
{{- range $service := keys .Values.services }}
  {{- $_ := set $files (print $service ".pgpass") (print $lines.reader (get $lines $service)) }}
  {{- $_ := set $files (print $service ".nk") (print "nats/" $service "/" $current.seed | sha256sum) }}
  {{- /* NATS also admits the keys of the other version. Without one these entries stay, so that its pods do too. */}}
  {{- $_ := set $files (print $service ".other.nk") (print "nats/" $service "/" (last $versions).seed | sha256sum) }}
{{- end }}

{{- /* The volume of the chart's Postgres has the owner's password. So it has no versions, and the Secret stays. */}}
{{- $_ := set $files "pgpass" (get $installed "pgpass" | b64dec | default (printf "*:*:*:*:%s\n" (randAlphaNum 48))) }}
apiVersion: v1
kind: Secret
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "credentials" "keep" true) | nindent 2 }}
data:
  {{- range $file, $content := $files }}
  {{ $file }}: {{ b64enc $content | quote }}
  {{- end }}
{{- end }}
