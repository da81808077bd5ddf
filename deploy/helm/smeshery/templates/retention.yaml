{{- /* After --reuse-values, a new value has no default. */}}
{{- $retains := ne (toString .Values.retainKeys) "false" }}
{{- if or $retains .Values.operator.enabled }}
{{- $name := print (include "smeshery.clusterName" .) ".retain" }}{{ $own := include "smeshery.namespace" . }}
{{- /* The operator's namespaces outlive the operator. A name with more than 63 characters is of no namespace. */}}
{{- $namespaces := ternary (list $own) list $retains }}
{{- range list (include "smeshery.workerNamespace" .) (include "smeshery.keyNamespace" .) }}
  {{- if le (len .) 63 }}{{ $namespaces = append $namespaces . }}{{ end }}
{{- end }}
{{- $metadata := include "smeshery.metadata" (dict "root" . "name" "retention" "objectName" $name "namespace" "" "keep" true) }}
# A deleted namespace stays Terminating until an administrator deletes its keys and its PoST data themselves.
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
        request.resource.resource == 'secrets' ? 'smeshery.io/identity' in oldObject.metadata.?labels.orValue({}) :
        request.namespace != {{ squote $own }} || (
        oldObject.metadata.?labels[?'app.kubernetes.io/instance'].orValue('') == {{ squote .Release.Name }} &&
        oldObject.metadata.?labels[?'app.kubernetes.io/component'].orValue('') in ['node', 'keys', 'activation'])
  validations:
    - message: "keys and PoST data are not deleted with their namespace; save them, then delete the claims, and the Secrets with the label smeshery.io/identity"
      expression: "!(request.userInfo.username in ['system:serviceaccount:kube-system:namespace-controller', 'system:kube-controller-manager'])"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec: {policyName: {{ $name }}, validationActions: [Deny]}
{{- end }}
