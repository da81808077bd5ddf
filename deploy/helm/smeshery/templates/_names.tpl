{{/* The templates of this file take the chart's context, unless they say otherwise. */}}

{{/*
The start of the names of all objects. Unlike in most charts, it has no chart name by default, because existing
releases have volumes with these names. It has at most 24 characters, so that the longest StatefulSet has 52: the labels
of its pods need 11 more. A longer prefix is cut, and gets a hash to stay unique.
*/}}
{{- define "smeshery.fullname" -}}
{{- $name := .Release.Name }}
{{- with .Values.nameOverride }}
  {{- if not (contains . $name) }}{{ $name = print $name "-" . }}{{ end }}
{{- end }}
{{- $name = .Values.fullnameOverride | default $name }}
{{- if gt (len $name) 24 }}
  {{- $name = print (trunc 17 $name | trimSuffix "-") "-" (sha256sum $name | trunc 6) }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "smeshery.namespace" -}}
{{ .Values.namespace | default .Release.Namespace }}
{{- end }}

{{/* The start of the names of objects that have no namespace. */}}
{{- define "smeshery.clusterName" -}}
smeshery.{{ include "smeshery.namespace" . }}.{{ .Release.Name }}
{{- end }}

{{/* The namespace of the Secrets of the operator's identities. No override of names moves it, so they are never lost. */}}
{{- define "smeshery.keyNamespace" -}}
{{ include "smeshery.namespace" . }}-{{ .Release.Name }}-keys
{{- end }}

{{/* The end of the host names of all Services. NO_PROXY cannot match a name without it. */}}
{{- define "smeshery.serviceDomain" -}}
svc{{ with .Values.clusterDomain }}.{{ . }}{{ end }}
{{- end }}

{{/* The host name of a Service. It takes a list of the context, and the Service's name without the prefix. */}}
{{- define "smeshery.host" -}}
{{- $root := first . -}}
{{ include "smeshery.fullname" $root }}-{{ last . }}.{{ include "smeshery.namespace" $root }}.{{ include "smeshery.serviceDomain" $root }}
{{- end }}

{{/*
Completes the addresses that `smeshery network create --release` has written, because that command does not know the
cluster: URLs get the domain, and bootnodes may have IPv6 addresses. It takes a list of the context and a configuration
as JSON.
*/}}
{{- define "smeshery.completeAddresses" -}}
{{- $root := first . }}
{{- $domain := print (include "smeshery.namespace" $root) "." (include "smeshery.serviceDomain" $root) }}
{{- $config := regexReplaceAll `"/dns4/([a-z0-9-]+-bootnode-[0-9]+/tcp/7513)` (last .) `"/dns/${1}` }}
{{- $shortURL := `("http://[a-z0-9-]+-(?:poet-[a-z0-9-]+|bootstrap-api|certifier))(:(?:10010|8080)["/])` }}
{{- regexReplaceAll $shortURL $config (print "${1}." $domain "${2}") }}
{{- end }}

{{/* The name that the node's status shows. A network that is only based on a preset is named by its genesis. */}}
{{- define "smeshery.networkName" -}}
{{- $ofPresets := dict "fastnet" "fastnet" "standalone" "standalone" }}
{{- $_ := set $ofPresets "mainnet" "00000000000000000001a6bc150307b5c1998045752b3c87eccf3c013036f3cc" }}
{{- $_ := set $ofPresets "testnet" "0000000000000000000000c76c58ebac180989673fd6d237b40e66ed5c976ec3" }}
{{- $preset := include "smeshery.preset" . }}{{ $ofPreset := get $ofPresets $preset }}
{{- $extraData := dig "genesis" "genesis-extra-data" $ofPreset (include "smeshery.settings" . | fromJson) | toString }}
{{- if eq $extraData $ofPreset }}
  {{- $preset }}
{{- else if regexMatch "^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$" $extraData }}
  {{- $extraData }}
{{- else -}}
  custom
{{- end }}
{{- end }}

{{/* The ServiceAccount of all pods but the operator's own. */}}
{{- define "smeshery.serviceAccount" -}}
{{- $account := .Values.serviceAccount }}
{{- $account.name | default (ternary (include "smeshery.fullname" .) "default" $account.create) }}
{{- end }}

{{- define "smeshery.operatorAccount" -}}
{{ .Values.operator.serviceAccount.name | default (print (include "smeshery.fullname" .) "-operator") }}
{{- end }}
