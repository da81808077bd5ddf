{{- if .Values.operator.enabled }}
{{- $c := dict "root" . "name" "operator" }}{{ $namespace := .Release.Namespace }}{{ $release := .Release.Name }}
{{- $worker := dict "root" . "name" "post-workers" "w" (dict "service" "post-worker" "ports" dict) }}
{{- $entries := list }}
{{- range include "smeshery.secrets" $worker | fromYamlArray }}
  {{- $entries = append $entries (print .secret.name "/" (first .secret.items).key) }}
{{- end }}
{{- range $resource := list "pods" "persistentvolumeclaims" }}
{{- $metadata := dict "name" (printf "smeshery.%s.%s.%s" $namespace $release $resource) "labels" (include "smeshery.selector" $c | fromYaml) }}
---
# Otherwise the operator could read every Secret and volume of the namespace, through a pod that mounts it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ toJson $metadata }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote $namespace }}}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [{{ $resource }}], operations: [CREATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == 'system:serviceaccount:{{ $namespace }}:{{ $release }}-operator'"}
  validations:
    {{- if eq $resource "pods" }}
    - message: the operator's pods may mount only the configuration and the logins of workers, and claims of PoST data
      expression: >-
        object.spec.?volumes.orValue([]).all(v, has(v.emptyDir) ||
        has(v.configMap) && v.configMap.name == '{{ $release }}-post-workers' ||
        has(v.persistentVolumeClaim) && v.persistentVolumeClaim.claimName.endsWith('-data') ||
        has(v.projected) && v.projected.?sources.orValue([]).all(s, has(s.secret) && has(s.secret.items) &&
        s.secret.items.all(i, s.secret.name + '/' + i.key in {{ toJson $entries }})))
    - message: the operator's pods may have no variables from Secrets
      expression: >-
        [object.spec.containers, object.spec.?initContainers.orValue([])].all(containers, containers.all(c,
        !has(c.envFrom) && c.?env.orValue([]).all(e, !e.?valueFrom.?secretKeyRef.hasValue())))
    - message: the operator's pods may use no service account
      expression: >-
        object.spec.?serviceAccountName.orValue('default') == 'default' &&
        !object.spec.?automountServiceAccountToken.orValue(true)
    {{- /* With other labels, a pod would receive the connections of a Service, and their passwords. */}}
    - message: the operator's pods must have the labels of workers
      expression: >-
        {{- range $key, $value := include "smeshery.selector" $worker | fromYaml }}
        object.metadata.?labels[?'{{ $key }}'].orValue('') == '{{ $value }}' &&
        {{- end }}
        object.metadata.labels.all(key, key.startsWith('smeshery.io/') || key.startsWith('topology.kubernetes.io/') ||
        key in {{ include "smeshery.selector" $worker | fromYaml | keys | sortAlpha | toJson }})
    {{- else }}
    - message: the operator may claim only new volumes
      expression: >-
        !has(object.spec.dataSource) && !has(object.spec.dataSourceRef) && !has(object.spec.volumeName) &&
        !has(object.spec.selector)
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ toJson $metadata }}
spec: {policyName: {{ $metadata.name }}, validationActions: [Deny]}
{{- end }}
{{- end }}
