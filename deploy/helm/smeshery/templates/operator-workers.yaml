{{- if .Values.operator.enabled }}
{{- $namespace := include "smeshery.workerNamespace" . }}
{{- $listener := print (include "smeshery.host" (list . "workers")) ":9097" }}
{{- $exceptions := or (include "smeshery.hostPaths" . | fromJsonArray) .Values.operator.seLinuxTypes }}
{{- $level := empty $exceptions | ternary "restricted" "privileged" }}
{{- $labels := dict "pod-security.kubernetes.io/enforce" $level }}
# It outlives the release, because it may have the claims of disks.
apiVersion: v1
kind: Namespace
metadata: {{- include "smeshery.metadata" (dict "root" . "name" "operator" "objectName" $namespace "namespace" "" "labels" $labels "keep" true) | nindent 2 }}
{{- range $role, $w := include "smeshery.operatorWorkers" . | fromYaml }}
{{- $gpu := eq $role "gpu" }}
{{- $c := dict "root" $ "name" (print $role "-workers") "namespace" $namespace "w" $w "image" ($gpu | ternary "smeshery-opencl" "smeshery") }}
{{- $extraArgs := $w.extraArgs }}
{{- if not $gpu }}{{ $extraArgs = (include "smeshery.podValues" $c | fromJson).extraArgs }}{{ end }}
{{- $join := list "run" (print $role "-worker") $listener "--token-file=/token/token" "--data-dir=/data/worker" }}
---
# The operator adds the settings of a StoragePool or a WorkerPool.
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
        args: {{ concat $join $w.args ($extraArgs | default list) | toJson }}
        ports:
          - {name: metrics, containerPort: 9090}
          {{- if $gpu }}
          - {name: labels, containerPort: 9096}
          {{- else if eq $role "storage" }}
          - {name: copy, containerPort: 9098}
          {{- end }}
        {{- include "smeshery.probes" $c | indent 8 }}
        {{- include "smeshery.mounts" $c | nindent 8 }}
          - {name: token, mountPath: /token, readOnly: true}
          - {name: tmp, mountPath: /tmp}
          - {name: data, mountPath: /data}
    {{- include "smeshery.volumes" $c | indent 4 }}
      {{- /* Without an fsGroup the file belongs to root. The pod has only one user. */}}
      - {name: token, secret: {secretName: one-for-each-pod, defaultMode: 0444}}
      - {name: tmp, emptyDir: {}}
      - {name: data, emptyDir: {}}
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
