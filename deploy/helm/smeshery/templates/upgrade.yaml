{{- /*
Services with different schemas or protocols cannot run together, and a rollout would wait for ever: an old pod stops when
a new one is ready, a new one waits for the migration, and that waits for the old ones. A StatefulSet has no strategy that
stops all its pods. So these hooks have the names of the outdated workloads. Helm deletes each workload to make room for
its hook, deletes the hook, and creates the workload again with the rest of the release. The claims stay.
They also stop the pods when the credentials are replaced in one upgrade.
*/}}
{{- if .Release.IsUpgrade }}
{{- $prefix := include "smeshery.fullname" . }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $c := dict "root" . "name" "upgrade" "image" "smeshery" "w" .Values.migration "requests" "migrate" }}
{{- range $name, $kind := include "smeshery.outdated" . | fromJson }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata: {{- include "smeshery.metadata" (merge (dict "objectName" (print $prefix "-" $name) "annotations" $hook) $c) | nindent 2 }}
spec:
  replicas: 0
  {{- if eq $kind "StatefulSet" }}
  serviceName: {{ $prefix }}-{{ $name }}
  {{- end }}
  {{- $none := merge (dict "name" "stopped") $c }}
  selector:
    matchLabels: {{- include "smeshery.selector" $none | nindent 6 }}
  template:
    {{- include "smeshery.pod" $none | nindent 4 }}
      containers:
        - name: none
          {{- include "smeshery.container" $none | nindent 10 }}
{{- end }}
{{- end }}
