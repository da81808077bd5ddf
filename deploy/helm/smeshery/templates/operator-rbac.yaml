{{- if .Values.operator.enabled }}
{{- $c := dict "root" . "name" "operator" }}{{ $name := print .Release.Name "-operator" }}{{ $namespace := .Release.Namespace }}
{{- $global := dict "name" (printf "smeshery.%s.%s" $namespace .Release.Name) "labels" (include "smeshery.selector" $c | fromYaml) }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" $name "namespace" $namespace) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
---
# It has no access to the Secrets of this namespace, and can only read claims.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
rules:
  - {apiGroups: [smeshery.io], resources: [identities], verbs: [list, watch, create, update, patch, delete]}
  - {apiGroups: [smeshery.io], resources: [identitysets, storageworkers, workerpools], verbs: [list, watch]}
  - {apiGroups: [smeshery.io], resources: [identities/status, identitysets/status, storageworkers/status, workerpools/status], verbs: [update]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, create, delete]}
  - {apiGroups: [""], resources: [podtemplates], verbs: [list, watch]}
  - {apiGroups: ["", events.k8s.io], resources: [events], verbs: [create, patch]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $name }}], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: {{ toJson $subjects }}
---
{{- $keys := include "smeshery.keyNamespace" . }}
{{- $inKeys := dict "name" (print $name "-keys") "namespace" $keys "labels" $global.labels }}
# RBAC cannot select Secrets by label or prefix, so the Secrets of identities have a namespace of their own. It stays after an uninstall.
apiVersion: v1
kind: Namespace
metadata: {{ dict "name" $keys "labels" $global.labels "annotations" (dict "helm.sh/resource-policy" "keep") | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $inKeys }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $inKeys }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $inKeys.name }}}
subjects: {{ toJson $subjects }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{ toJson $global }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{ toJson $global }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $global.name }}}
subjects: {{ toJson $subjects }}
---
# RBAC cannot limit a patch to some labels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ toJson $global }}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [nodes], operations: [UPDATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == 'system:serviceaccount:{{ $namespace }}:{{ $name }}'"}
  validations:
    - message: the operator may change only its own labels of a node
      expression: >-
        object.spec == oldObject.spec &&
        {{- range list "annotations" "ownerReferences" "finalizers" }}
        object.metadata.?{{ . }} == oldObject.metadata.?{{ . }} &&
        {{- end }}
        [object, oldObject].all(o, o.metadata.?labels.orValue({}).all(key,
        key.contains('.{{ $namespace }}.opencl.smeshery.io/') || object.metadata.?labels[?key] == oldObject.metadata.?labels[?key]))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ toJson $global }}
spec: {policyName: {{ $global.name }}, validationActions: [Deny]}
{{- end }}
