{{- if and (eq .Values.mode "split") .Values.generateCredentials }}
{{- /* All logins are derived from a seed that no pod has, so that a release can add services. */}}
{{- $old := lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-credentials") }}
{{- $seed := dig "data" "seed" "" $old | b64dec | default (randAlphaNum 48) }}
{{- $lines := dict }}
{{- range list "reader" "activation" "consensus" "gossip" "operator" "poet" "state" }}
  {{- $_ := set $lines . (printf "*:*:*:smeshery_%s:%s\n" . (print "postgres/" . "/" $seed | sha256sum)) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "smeshery.metadata" (dict "root" . "name" "credentials") | nindent 2 }}
  annotations:
    {{- /* The database's volume stays, too, and has the owner's password. */}}
    helm.sh/resource-policy: keep
data:
  seed: {{ b64enc $seed }}
  pgpass: {{ printf "*:*:*:*:%s\n" (print "postgres/owner/" $seed | sha256sum) | b64enc }}
  services.pgpass: {{ values $lines | sortAlpha | join "" | b64enc }}
  {{- range $service := append (keys .Values.services) "operator" | sortAlpha }}
  {{ $service }}.pgpass: {{ print (ternary "" $lines.reader (eq $service "operator")) (get $lines $service) | b64enc }}
  {{ $service }}.nk: {{ print "nats/" $service "/" $seed | sha256sum | b64enc }}
  {{- end }}
{{- end }}
