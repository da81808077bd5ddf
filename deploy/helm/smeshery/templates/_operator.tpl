{{/* The operator's workers (docs/design/kubernetes.md). These templates take the chart's context. */}}

{{/* The namespace of their pods and claims. It has no keys, and is the only one that may permit hostPath volumes. */}}
{{- define "smeshery.workerNamespace" -}}
{{ include "smeshery.namespace" . }}-{{ .Release.Name }}-workers
{{- end }}

{{/* The values of their pods, as YAML by role. Each is like a workload. */}}
{{- define "smeshery.operatorWorkers" -}}
{{- $operator := .Values.operator }}
{{- $values := dict "storage" $operator.storageWorkers "gpu" $operator.gpuWorkers "k2pow" $operator.k2powWorkers }}
{{- mergeOverwrite (deepCopy $values) (include "smeshery.workerRoles" . | fromYaml) | toYaml }}
{{- end }}

{{- define "smeshery.workerRoles" -}}
{{- $encoder := dig "logging" "log-encoder" "console" .Values.config -}}
storage:
  role: storage
  args: ["--metrics-listener=:9090", --log-encoder={{ $encoder }}, "--copy-listener=:9098", --remote-k2pow=cluster]
k2pow:
  role: k2pow
  args: ["--metrics-listener=:9090", --log-encoder={{ $encoder }}]
gpu:
  role: gpu
  args: ["--admin=:9090", --require-all-devices, --log-format={{ eq $encoder "json" | ternary "json" "text" }}]
{{- end }}

{{/* All directories of Kubernetes nodes that the workers may mount, as JSON. */}}
{{- define "smeshery.hostPaths" -}}
{{- $paths := .Values.operator.hostDirectories | default list }}
{{- range $role, $w := include "smeshery.operatorWorkers" . | fromYaml }}
  {{- range (include "smeshery.podValues" (dict "root" $ "name" (print $role "-workers") "w" $w) | fromJson).volumes }}
    {{- with .hostPath }}{{ $paths = append $paths .path | uniq }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson $paths }}
{{- end }}
