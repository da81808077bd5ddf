{{- if .Values.operator.enabled }}
{{- $c := dict "root" . "name" "operator" }}{{ $namespace := .Release.Namespace }}{{ $release := .Release.Name }}
{{- $entries := list }}{{ $components := list }}
{{- range $role, $w := include "smeshery.operatorWorkers" . | fromYaml }}
  {{- $components = append $components (print $role "-workers") }}
  {{- range include "smeshery.workerSecrets" (dict "root" $ "w" $w) | fromYamlArray }}
    {{- $entries = append $entries (print .secret.name "/" (first .secret.items).key) | uniq }}
  {{- end }}
{{- end }}
{{- $selector := include "smeshery.selector" $c | fromYaml }}
{{- $metadata := dict "name" (printf "smeshery.%s.%s.pods" $namespace $release) "labels" $selector }}
# Otherwise the operator could read every Secret and volume of the namespace, through a pod that mounts it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ toJson $metadata }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote $namespace }}}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == 'system:serviceaccount:{{ $namespace }}:{{ $release }}-operator'"}
  validations:
    - message: the operator's pods may mount only the configuration and the logins of workers, and claims of PoST data
      expression: >-
        object.spec.?volumes.orValue([]).all(v, has(v.emptyDir) ||
        has(v.configMap) && v.configMap.name in ['{{ $release }}-storage-workers', '{{ $release }}-k2pow-workers'] ||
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
        {{- range $key, $value := omit $selector "app.kubernetes.io/component" }}
        object.metadata.?labels[?'{{ $key }}'].orValue('') == '{{ $value }}' &&
        {{- end }}
        {{- range $key, $value := include "smeshery.podLabels" $c | fromJson }}
        object.metadata.?labels[?'{{ $key }}'].orValue('') == '{{ $value }}' &&
        {{- end }}
        object.metadata.labels[?'app.kubernetes.io/component'].orValue('') in {{ toJson $components }} &&
        object.metadata.labels.all(key, key.startsWith('smeshery.io/') || key.startsWith('topology.kubernetes.io/') ||
        key in {{ keys $selector (include "smeshery.podLabels" $c | fromJson) | sortAlpha | toJson }})
    - message: the operator's pods may not change the owners of files with an fsGroup
      expression: "!object.spec.?securityContext.?fsGroup.hasValue()"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ toJson $metadata }}
spec: {policyName: {{ $metadata.name }}, validationActions: [Deny]}
{{- end }}
