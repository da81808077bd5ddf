{{- if .Values.operator.enabled }}
{{- $name := printf "smeshery.%s.%s.retain" .Release.Namespace .Release.Name }}
{{- $keys := include "smeshery.keyNamespace" . }}
{{- $labels := include "smeshery.selector" (dict "root" . "name" "operator") | fromYaml }}
{{- /* It stays after an uninstall, like the keys and volumes. */}}
{{- $metadata := dict "name" $name "labels" $labels "annotations" (dict "helm.sh/resource-policy" "keep") }}
# A deleted namespace stays Terminating until an administrator deletes its identities' keys and the claims of its disks themselves.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ toJson $metadata }}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ list .Release.Namespace $keys | toJson }}}]
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [secrets, persistentvolumeclaims], operations: [DELETE]}]
  matchConditions:
    - name: retained
      expression: >-
        request.resource.resource == 'secrets' ? 'smeshery.io/identity' in oldObject.metadata.?labels.orValue({}) :
        oldObject.metadata.name.endsWith('-data')
  validations:
    - message: "keys and PoST data are not deleted with their namespace; save them, then delete the Secrets with the label smeshery.io/identity, and the claims *-data"
      expression: "!(request.userInfo.username in ['system:serviceaccount:kube-system:namespace-controller', 'system:kube-controller-manager'])"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ toJson $metadata }}
spec: {policyName: {{ $name }}, validationActions: [Deny]}
{{- end }}
