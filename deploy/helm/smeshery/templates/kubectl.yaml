{{- /* This role needs a policy outside of the namespace. Only the operator always requires the permission to create one. */}}
{{- if and .Values.operator.enabled .Values.global.rbac.create }}
{{- $c := dict "root" . "name" "commands" }}
{{- $policy := print (include "smeshery.clusterName" .) ".commands" }}
{{- $global := include "smeshery.metadata" (merge (dict "objectName" $policy "namespace" "") $c) }}
# For people who may run "kubectl smeshery", but not read the node's keys and credentials.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  # No such resource exists. The policy below recognizes the holders of this role by it.
  - {apiGroups: [smeshery.io], resources: [commands], verbs: [use]}
---
# RBAC cannot limit pods/exec to one program. Users who may create pods can read all of the namespace anyway.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $global | nindent 2 }}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ include "smeshery.namespace" . | quote }}}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods/exec], operations: [CONNECT]}]
  matchConditions:
    - name: has-the-role
      expression: >-
        [authorizer.group('smeshery.io').resource('commands').namespace(request.namespace).check('use')]
        .exists(decision, decision.allowed() || decision.errored())
    - name: creates-no-pods
      expression: "!authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()"
  validations:
    - message: your role permits only kubectl smeshery, in your own name
      reason: Forbidden
      expression: >-
        request.name.contains('-api-gateway-') && object.container == 'smeshery' &&
        size(object.command) >= 3 && object.command[0] == 'smeshery' && object.command[1] == 'kubectl' &&
        object.command[2] == request.userInfo.username
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $global | nindent 2 }}
spec: {policyName: {{ $policy }}, validationActions: [Deny]}
{{- end }}
