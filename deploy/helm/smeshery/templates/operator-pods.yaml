{{- if .Values.operator.enabled }}
{{- $namespace := include "smeshery.namespace" . }}{{ $prefix := include "smeshery.fullname" . }}
{{- /* What the templates of the workers have: entries of Secrets, ConfigMaps, paths of the host, and sets of labels. */}}
{{- $entries := list }}{{ $paths := list }}{{ $labelSets := list }}
{{- $configMaps := list (print $prefix "-storage-workers") (print $prefix "-k2pow-workers") }}
{{- range $role, $w := include "smeshery.operatorWorkers" . | fromYaml }}
  {{- $worker := dict "root" $ "name" (print $role "-workers") "w" $w }}
  {{- $labelSets = append $labelSets (include "smeshery.podLabels" $worker | fromJson) }}
  {{- range include "smeshery.workerSecrets" $worker | fromYamlArray }}
    {{- $entries = append $entries (print .secret.name "/" (first .secret.items).key) | uniq }}
  {{- end }}
  {{- range (include "smeshery.podValues" $worker | fromJson).volumes }}
    {{- with .configMap }}{{ $configMaps = append $configMaps .name | uniq }}{{ end }}
    {{- with .hostPath }}{{ $paths = append $paths .path | uniq }}{{ end }}
  {{- end }}
{{- end }}
{{- $name := print (include "smeshery.clusterName" .) ".pods" }}
{{- $metadata := include "smeshery.metadata" (dict "root" . "name" "operator" "objectName" $name "namespace" "") }}
# Otherwise the operator could read every Secret and volume of the namespace, through a pod that mounts it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $metadata | nindent 2 }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote $namespace }}}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == 'system:serviceaccount:{{ $namespace }}:{{ include "smeshery.operatorAccount" . }}'"}
  validations:
    - message: the operator's pods may mount only the configuration and the credentials of workers, and claims of PoST data
      expression: >-
        object.spec.?volumes.orValue([]).all(v, has(v.emptyDir) ||
        has(v.configMap) && v.configMap.name in {{ toJson $configMaps }} ||
        {{- with $paths }}
        has(v.hostPath) && v.hostPath.path in {{ toJson . }} ||
        {{- end }}
        has(v.persistentVolumeClaim) && v.persistentVolumeClaim.claimName.endsWith('-data') ||
        has(v.projected) && v.projected.?sources.orValue([]).all(s, has(s.secret) && has(s.secret.items) &&
        s.secret.items.all(i, s.secret.name + '/' + i.key in {{ toJson $entries }})))
    - message: the operator's pods may have no variables from Secrets
      expression: >-
        [object.spec.containers, object.spec.?initContainers.orValue([])].all(containers, containers.all(c,
        !has(c.envFrom) && c.?env.orValue([]).all(e, !e.?valueFrom.?secretKeyRef.hasValue())))
    - message: the operator's pods may use no service account but the node's, and no token
      expression: >-
        object.spec.?serviceAccountName.orValue('default') in {{ list "default" (include "smeshery.serviceAccount" .) | toJson }} &&
        !object.spec.?automountServiceAccountToken.orValue(true)
    {{- /* With other labels, a pod would receive the connections of a Service, and their passwords. */}}
    - message: the operator's pods must have the labels of workers
      expression: >-
        {{ toJson $labelSets }}.exists(labels,
        labels.all(key, object.metadata.?labels[?key].orValue('') == labels[key]) &&
        object.metadata.labels.all(key, key in labels || key.startsWith('smeshery.io/') || key.startsWith('topology.kubernetes.io/')))
    - message: the operator's pods may not change the owners of files with an fsGroup
      expression: "!object.spec.?securityContext.?fsGroup.hasValue()"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec: {policyName: {{ $name }}, validationActions: [Deny]}
{{- end }}
