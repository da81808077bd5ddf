{{- /*
An upgrade changes nothing unless the new image can be pulled, and accepts the new settings. These hooks may need nothing
that the upgrade itself would create, such as a Secret, a volume or a ServiceAccount.
*/}}
{{- if .Release.IsUpgrade }}
{{- $v := .Values }}{{ $namespace := include "smeshery.namespace" . }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $stopsServices := include "smeshery.outdated" . | fromJson }}
{{- range $name, $c := omit (include "smeshery.configured" . | fromYaml) "certifier" }}
{{- $objectName := print (include "smeshery.fullname" $) "-check-" $name }}
{{- $isInstalled := lookup "v1" "ConfigMap" $namespace (include "smeshery.configMapName" (list $ $name)) }}
{{- /* The pod of a failed check stays for its log, until the next one replaces it. */}}
{{- if or $stopsServices (not $isInstalled) (lookup "v1" "Pod" $namespace $objectName) }}
{{- $files := include "smeshery.configFiles" (merge (dict "root" $ "name" $name) $c) | fromJson }}
{{- $w := merge (pick $v.migration "podLabels" "podAnnotations") (omit $c.w "podLabels" "podAnnotations") }}
{{- $c = dict "root" $ "name" "check" "objectName" $objectName "image" $c.image "w" $w }}
{{- $values := include "smeshery.podValues" $c | fromJson }}

{{- $spec := omit (include "smeshery.podSpec" $c | fromYaml) "priorityClassName" "topologySpreadConstraints" }}
{{- with $spec.affinity }}{{ $_ := set $spec "affinity" (pick . "nodeAffinity") }}{{ end }}
{{- if not (lookup "v1" "ServiceAccount" $namespace $spec.serviceAccountName) }}{{ $_ := unset $spec "serviceAccountName" }}{{ end }}

{{- $container := include "smeshery.container" $c | fromYaml }}
{{- $small := dict "requests" (dict "cpu" "10m" "memory" "32Mi") "limits" (dict "cpu" "500m" "memory" "256Mi") }}
{{- $_ := set $container "resources" ($v.migration.resources | default $small) }}
{{- range concat ($container.env | default list) ($container.envFrom | default list) }}
  {{- with coalesce .secretRef .configMapRef (.valueFrom).secretKeyRef (.valueFrom).configMapKeyRef }}{{ $_ := set . "optional" true }}{{ end }}
{{- end }}
{{- $pod := dict "name" "POD" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.name")) }}
{{- $_ := set $container "env" (append ($container.env | default list) $pod) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "smeshery.metadata" (merge (dict "annotations" (merge (dict "helm.sh/hook-weight" "-2") $hook)) $c) | nindent 2 }}
data: {{- toYaml $files | nindent 2 }}
---
{{- $annotations := merge (dict "helm.sh/hook-weight" "-1" "helm.sh/hook-output-log-policy" "hook-failed") $hook ($values.podAnnotations | default dict) }}
apiVersion: v1
kind: Pod
metadata: {{- include "smeshery.metadata" (merge (dict "labels" (include "smeshery.podLabels" $c | fromJson) "annotations" $annotations) $c) | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      {{- toYaml $container | nindent 6 }}
      args:
        - config
        - check
        - --allow-missing-files
        - --network=/config/network.json
        - --config=/config/{{ omit $files "network.json" "config.json" | keys | sortAlpha | last | default "config.json" }}
        {{- include "smeshery.items" $values.extraArgs | indent 8 }}
      volumeMounts: [{name: config, mountPath: /config, readOnly: true}]
  volumes: [{name: config, configMap: {name: {{ $objectName }}}}]
{{- end }}
{{- end }}
{{- end }}
