{{- with .Values.postServices.generateFor }}
{{- $name := $.Values.postServices.caSecret }}{{ $hosts := sortAlpha . | join "," }}
{{- if or (not $name) (ne $name $.Values.certificateSecret) }}
  {{- fail "postServices.generateFor creates one Secret: set postServices.caSecret and certificateSecret to its name" }}
{{- end }}
{{- $old := lookup "v1" "Secret" (include "smeshery.namespace" $) $name }}
{{- $ips := list }}{{ $names := list }}
{{- range . }}
  {{- if regexMatch "^[0-9.]+$|:" . }}{{ $ips = append $ips . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
{{- /* A Secret from before cert-manager stays: post-services trust its CA. */}}
{{- if and ($.Capabilities.APIVersions.Has "cert-manager.io/v1") (or (not $old) (dig "metadata" "annotations" "cert-manager.io/certificate-name" "" $old)) }}
{{- include "smeshery.certManager" (dict "root" $ "secret" $name "ips" $ips "names" $names) }}
{{- else }}
{{- if and $old (ne (dig "metadata" "annotations" "smeshery.io/hosts" "" $old) $hosts) }}
  {{- fail (printf "postServices.generateFor: the Secret %s is for other hosts; use another name, and give all post-services the new certificates" $name) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: {{- include "smeshery.metadata" (dict "root" $ "objectName" $name "keep" true "annotations" (dict "smeshery.io/hosts" $hosts)) | nindent 2 }}
{{- if $old }}
data: {{ toJson $old.data }}
{{- else }}
{{- /* The CA's key is not stored. */}}
{{- $ca := genCA "authority of post-services" 3650 }}
{{- $node := genSignedCert "node" $ips $names 3650 $ca }}{{ $client := genSignedCert "post-service" nil nil 3650 $ca }}
data:
  {{- range $file, $pem := dict "ca.crt" $ca.Cert "tls.crt" $node.Cert "tls.key" $node.Key "client.crt" $client.Cert "client.key" $client.Key }}
  {{ $file }}: {{ b64enc $pem }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
