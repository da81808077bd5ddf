{{/*
A CA of post-services with two certificates. It takes root, the name of the node's secret, and
its ips and names. They last ten years, since a renewal has to be copied to other machines.
*/}}
{{- define "smeshery.certManager" -}}
{{- $prefix := include "smeshery.fullname" .root }}{{ $ca := print .secret "-authority" }}
{{- range $name, $spec := dict "root" (dict "selfSigned" dict) "authority" (dict "ca" (dict "secretName" $ca)) }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "smeshery.metadata" (dict "root" $.root "name" (print "post-" $name)) | nindent 2 }}
spec: {{ toJson $spec }}
{{- end }}
{{- $node := dict "secretName" .secret "dnsNames" .names "ipAddresses" .ips "usages" (list "digital signature" "server auth") }}
{{- $client := dict "secretName" (print .secret "-client") "usages" (list "digital signature" "client auth") }}
{{- range $name, $spec := dict "authority" (dict "secretName" $ca "isCA" true) "node" $node "client" $client }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{- /* cert-manager can be set to delete a Secret with its Certificate. */}}
metadata: {{- include "smeshery.metadata" (dict "root" $.root "name" (print "post-" $name) "keep" true) | nindent 2 }}
spec:
  commonName: {{ $name }} of post-services
  duration: 87600h
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Never}
  issuerRef: {name: {{ $prefix }}-post-{{ eq $name "authority" | ternary "root" "authority" }}}
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
