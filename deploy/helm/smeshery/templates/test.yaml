{{- $c := dict "root" . "name" "test" "image" (eq .Values.mode "split" | ternary "smeshery" "smeshery-full") }}
apiVersion: v1
kind: Pod
{{- $metadata := include "smeshery.metadata" $c | fromYaml }}
{{- $_ := mergeOverwrite $metadata.labels (include "smeshery.podLabels" $c | fromJson) }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations:
    helm.sh/hook: test
spec:
  {{- include "smeshery.podSpec" $c | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      {{- include "smeshery.container" $c | nindent 6 }}
      args:
        - wait
        - --timeout=1m
        {{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
        {{- if $w.replicas }}
        - http://{{ $.Release.Name }}-{{ $name }}:9090/readyz
        {{- end }}
        {{- end }}
        {{- if .Values.operator.enabled }}
        - http://{{ .Release.Name }}-operator:9090/readyz
        {{- end }}
        - tcp://{{ .Release.Name }}-api:9092
        {{- if .Values.networkServices.bootstrap.enabled }}
        - tcp://{{ .Release.Name }}-bootstrap-api:8080
        {{- end }}
        {{- range $name, $w := include "smeshery.networkServices" . | fromYaml }}
        {{- if $w.replicas }}
        - http://{{ $.Release.Name }}-{{ $name }}-metrics:9090/readyz
        - tcp://{{ $.Release.Name }}-{{ $name }}:{{ $w.port }}
        {{- end }}
        {{- end }}
