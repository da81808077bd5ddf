{{/* The path of the checkpoint that the release serves; empty if it serves none. Each restart of the network has its own name. */}}
{{- define "smeshery.checkpointFile" -}}
{{- $b := .Values.networkServices.bootstrap }}
{{- if and $b.enabled ($b.checkpoint).enabled }}
  {{- $hash := include "smeshery.recoveryURI" . | regexFind "#sha256=[0-9a-f]{64}$" | trimPrefix "#sha256=" -}}
  /checkpoint/{{ required "networkServices.bootstrap.checkpoint requires a config.recovery.recovery-uri that ends with #sha256=HASH" $hash }}
{{- end }}
{{- end }}

{{/* Only pods on one Kubernetes node can share a ReadWriteOnce volume. */}}
{{- define "smeshery.checkpointAffinity" -}}
{{- if and .checkpoint (eq .root.Values.networkServices.bootstrap.checkpoint.accessMode "ReadWriteOnce") -}}
podAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {smeshery.io/checkpoint: {{ include "smeshery.fullname" .root | quote }}}}}
{{- end }}
{{- end }}

{{/* An init container that waits until the checkpoint is uploaded: it is too large for a ConfigMap. */}}
{{- define "smeshery.awaitCheckpoint" -}}
{{- with .checkpoint }}
{{- /* A component's own image would have no shell. */}}
{{- $c := merge (dict "image" "smeshery-full" "w" (omit $.w "image")) (omit $ "w") }}
- name: checkpoint
  {{- include "smeshery.container" $c | nindent 2 }}
  command:
    - sh
    - -ec
    - |
      [ ! -e {{ . }} ] || exit 0
      cat >/checkpoint/receive <<'END'
      set -e
      cat >/checkpoint/upload
      echo "{{ base . }}  /checkpoint/upload" | sha256sum --check
      sync /checkpoint/upload
      mv /checkpoint/upload {{ . }}
      END
      echo "waiting for the upload of the checkpoint; helm get notes {{ $.root.Release.Name }} prints the command"
      trap 'exit 1' TERM
      until [ -e {{ . }} ]; do sleep 1; done
      sleep 1 # the end of this container would end the upload's command with an error
  {{- include "smeshery.mounts" $c | nindent 2 }}
    - {name: checkpoint, mountPath: /checkpoint}
{{- end }}
{{- end }}
