{{/*
The parameters of the network. networkFile comes from strangers, so it is only ever a file for --network, where the
program refuses all that concerns a single node. These templates take the chart's context, unless they say otherwise.
*/}}

{{/* The text of networkFile, without the byte order mark that some editors add. */}}
{{- define "smeshery.networkText" -}}
{{- .Values.networkFile | default "{}" | trimPrefix "\ufeff" }}
{{- end }}

{{/* The file network.json. Without networkFile it has the genesis of config, which --config would refuse. */}}
{{- define "smeshery.networkJSON" -}}
{{- $text := include "smeshery.networkText" . }}
{{- if not .Values.networkFile }}
  {{- $file := pick .Values.config "genesis" }}
  {{- if ne .Values.network "mainnet" }}{{ $_ := set $file "preset" .Values.network }}{{ end }}
  {{- $text = toRawJson $file }}
{{- end }}
{{- include "smeshery.completeAddresses" (list . $text) }}
{{- end }}

{{/* The file config.json. It takes a list of the context, the chart's defaults, and the settings that the chart fixes. */}}
{{- define "smeshery.configJSON" -}}
{{- $root := first . }}{{ $v := $root.Values }}
{{- $defaults := index . 1 }}
{{- with $v.schedulesFile }}
  {{- $_ := merge $defaults (dict "smeshery" (dict "poet-schedules" (include "smeshery.schedules" $root | fromJsonArray))) }}
{{- end }}
{{- $config := mergeOverwrite $defaults (omit $v.config "genesis" | deepCopy) (last .) }}
{{- if not (has $v.network (list "" "mainnet")) }}{{ $_ := set $config "preset" $v.network }}{{ end }}
{{- include "smeshery.completeAddresses" (list $root (toRawJson $config)) }}
{{- end }}

{{/* The list in schedulesFile, as JSON. With --set-json, a stranger's file could go on to set other values. */}}
{{- define "smeshery.schedules" -}}
{{- $list := fromJsonArray .Values.schedulesFile }}
{{- range $list }}
  {{- if not (kindIs "map" .) }}{{ fail (printf "schedulesFile: expected the JSON of a network's schedules.json (%v)" .) }}{{ end }}
{{- end }}
{{- toJson $list }}
{{- end }}

{{/* The settings of networkFile and config as JSON, for the chart's own decisions. No pod gets them in this form. */}}
{{- define "smeshery.settings" -}}
{{- $file := include "smeshery.networkText" . | fromJson }}
{{- range $name, $section := omit $file "preset" }}
  {{- if not (kindIs "map" $section) }}
    {{- fail (printf "networkFile: expected the JSON of a network's config.json, as --set-file networkFile=config.json gives it (%s: %v)" $name $section) }}
  {{- end }}
{{- end }}
{{- mergeOverwrite $file (deepCopy .Values.config) | toJson }}
{{- end }}

{{/* The preset on which the network is based. */}}
{{- define "smeshery.preset" -}}
{{- $ofFile := (include "smeshery.settings" . | fromJson).preset | default "" | toString }}
{{- if not (has $ofFile (list "" "mainnet" "testnet" "fastnet" "standalone")) }}
  {{- fail (printf "networkFile: the preset is %q, expected mainnet, testnet, fastnet or standalone" $ofFile) }}
{{- end }}
{{- if and $ofFile .Values.network (ne $ofFile .Values.network) }}
  {{- fail (printf "network: %s, but networkFile is based on %s; remove the value network" .Values.network $ofFile) }}
{{- end }}
{{- coalesce $ofFile .Values.network "mainnet" }}
{{- end }}

{{/* The least and the most units of an identity, as JSON. */}}
{{- define "smeshery.unitLimits" -}}
{{- $ofPresets := dict "mainnet" (list 4 4294967295) "testnet" (list 2 4294967295) "fastnet" (list 2 4) "standalone" (list 1 2) }}
{{- $limits := get $ofPresets (include "smeshery.preset" .) }}{{ $settings := include "smeshery.settings" . | fromJson }}
{{- list (dig "post" "post-min-numunits" (first $limits) $settings | int64) (dig "post" "post-max-numunits" (last $limits) $settings | int64) | toJson }}
{{- end }}

{{/* The units of new PoST data. */}}
{{- define "smeshery.units" -}}
{{- $least := include "smeshery.unitLimits" . | fromJsonArray | first }}
{{- .Values.identities.units | default (ternary 4 $least (empty .Values.networkFile)) | int64 }}
{{- end }}

{{/* The URL of the checkpoint from which the network has restarted; empty if there is none. */}}
{{- define "smeshery.recoveryURI" -}}
{{- dig "recovery" "recovery-uri" "" (include "smeshery.settings" . | fromJson) | default "" }}
{{- end }}
