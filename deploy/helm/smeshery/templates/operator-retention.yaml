{{- if .Values.operator.enabled }}
{{- $name := print (include "smeshery.clusterName" .) ".retain" }}
{{- $namespaces := list (include "smeshery.workerNamespace" .) (include "smeshery.keyNamespace" .) }}
{{- $metadata := include "smeshery.metadata" (dict "root" . "name" "operator" "objectName" $name "namespace" "" "keep" true) }}
# A deleted namespace stays Terminating until an administrator deletes its identities' keys and the claims of its disks themselves.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $metadata | nindent 2 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ toJson $namespaces }}}]
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [secrets, persistentvolumeclaims], operations: [DELETE]}]
  matchConditions:
    - name: retained
      expression: >-
        request.resource.resource != 'secrets' || 'smeshery.io/identity' in oldObject.metadata.?labels.orValue({})
  validations:
    - message: "keys and PoST data are not deleted with their namespace; save them, then delete the Secrets with the label smeshery.io/identity, and the claims"
      expression: "!(request.userInfo.username in ['system:serviceaccount:kube-system:namespace-controller', 'system:kube-controller-manager'])"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec: {policyName: {{ $name }}, validationActions: [Deny]}
{{- end }}
