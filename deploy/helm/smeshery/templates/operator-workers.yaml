{{- if .Values.operator.enabled }}
{{- range $role, $w := include "smeshery.operatorWorkers" . | fromYaml }}
{{- $gpu := eq $role "gpu" }}
{{- $c := dict "root" $ "name" (print $role "-workers") "w" $w "image" ($gpu | ternary "smeshery-opencl" "smeshery") }}
{{- $extraArgs := $w.extraArgs }}
{{- if not $gpu }}
{{- $extraArgs = (include "smeshery.podValues" $c | fromJson).extraArgs }}
{{- $config := include "smeshery.config" $c }}
{{- $_ := set $c "checksum" (sha256sum $config) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
data: {config.json: {{ quote $config }}}
{{- end }}
---
# The operator adds the settings of a StorageWorker or a WorkerPool.
apiVersion: v1
kind: PodTemplate
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
template:
  {{- include "smeshery.pod" $c | nindent 2 }}
    containers:
      - name: smeshery
        {{- include "smeshery.container" $c | nindent 8 }}
          {{- /* For the compilers of OpenCL drivers. */}}
          - {name: HOME, value: /tmp}
        args: {{ concat $w.args ($extraArgs | default list) | toJson }}
        ports:
          - {name: metrics, containerPort: 9090}
          {{- if $gpu }}
          - {name: labels, containerPort: 9096}
          {{- else if eq $role "storage" }}
          - {name: copy, containerPort: 9098}
          {{- end }}
        {{- include "smeshery.probes" $c | indent 8 }}
        {{- include "smeshery.mounts" $c | nindent 8 }}
          - {name: secrets, mountPath: /secrets, readOnly: true}
          - {name: tmp, mountPath: /tmp}
          {{- if not $gpu }}
          - {name: config, mountPath: /config, readOnly: true}
          - {name: data, mountPath: /data}
          {{- end }}
    {{- include "smeshery.volumes" $c | indent 4 }}
      {{- /* Without an fsGroup these files belong to root. The pod has only one user. */}}
      - {name: secrets, projected: {defaultMode: 0444, sources: {{ include "smeshery.workerSecrets" $c | fromYamlArray | toJson }}}}
      - {name: tmp, emptyDir: {}}
      {{- if not $gpu }}
      - {name: config, configMap: {name: {{ include "smeshery.fullname" $ }}-{{ $c.name }}}}
      - {name: data, emptyDir: {}}
      {{- end }}
---
{{- if $gpu }}
# Storage workers connect to all of its addresses.
{{- end }}
apiVersion: v1
kind: Service
{{ include "smeshery.service" $c }}
  clusterIP: None
  selector:
    {{- include "smeshery.selector" $c | nindent 4 }}
    smeshery.io/role: {{ $role }}
  ports:
    - {name: metrics, port: 9090, targetPort: metrics}
    {{- if $gpu }}
    - {name: labels, port: 9096, targetPort: labels}
    {{- end }}
{{- end }}
{{- end }}
