{{- $c := dict "root" . "name" "test" "image" (eq .Values.mode "split" | ternary "smeshery" "smeshery-full") }}
{{- $_ := merge $c (dict "w" .Values.test "ends" true) }}
{{- $annotations := merge (dict "helm.sh/hook" "test") ((include "smeshery.podValues" $c | fromJson).podAnnotations | default dict) }}
{{- $labels := include "smeshery.podLabels" $c | fromJson }}
apiVersion: v1
kind: Pod
metadata: {{- include "smeshery.metadata" (merge (dict "labels" $labels "annotations" $annotations) $c) | nindent 2 }}
spec:
  {{- include "smeshery.podSpec" $c | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      {{- include "smeshery.container" $c | nindent 6 }}
      args:
        - node
        - wait
        - --timeout=1m
        {{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
        {{- if $w.replicas }}
        - http://{{ include "smeshery.host" (list $ $name) }}:9090/readyz
        {{- end }}
        {{- end }}
        {{- if .Values.operator.enabled }}
        - http://{{ include "smeshery.host" (list . "operator") }}:9090/readyz
        {{- end }}
        - tcp://{{ include "smeshery.host" (list . "api") }}:9092
        {{- if .Values.networkServices.bootstrap.enabled }}
        - tcp://{{ include "smeshery.host" (list . "bootstrap-api") }}:8080
        {{- end }}
        {{- range $name, $w := include "smeshery.networkServices" . | fromYaml }}
        {{- if $w.replicas }}
        - http://{{ include "smeshery.host" (list $ (print $name "-metrics")) }}:9090/readyz
        - tcp://{{ include "smeshery.host" (list $ $name) }}:{{ $w.port }}
        {{- end }}
        {{- end }}
        {{- include "smeshery.items" $c.w.extraArgs | indent 8 }}
      {{- include "smeshery.mounts" $c | nindent 6 }}
  {{- include "smeshery.volumes" $c | indent 2 }}
