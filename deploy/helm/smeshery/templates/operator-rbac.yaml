{{- if .Values.operator.enabled }}
{{- $c := dict "root" . "name" "operator" }}{{ $namespace := include "smeshery.namespace" . }}
{{- $name := print (include "smeshery.fullname" .) "-operator" }}{{ $account := include "smeshery.operatorAccount" . }}
{{- $clusterName := include "smeshery.clusterName" . }}{{ $keys := include "smeshery.keyNamespace" . }}
{{- $global := include "smeshery.metadata" (merge (dict "objectName" $clusterName "namespace" "") $c) }}
{{- $inKeys := include "smeshery.metadata" (merge (dict "suffix" "-keys" "namespace" $keys) $c) }}
{{- $inWorkers := include "smeshery.metadata" (merge (dict "suffix" "-workers" "namespace" (include "smeshery.workerNamespace" .)) $c) }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" $account "namespace" $namespace) }}
{{- $restricted := dict "pod-security.kubernetes.io/enforce" "restricted" }}
# RBAC cannot select Secrets by label or prefix, so the Secrets of identities have a namespace of their own.
apiVersion: v1
kind: Namespace
metadata: {{- include "smeshery.metadata" (merge (dict "objectName" $keys "namespace" "" "labels" $restricted "keep" true) $c) | nindent 2 }}
{{- include "smeshery.account" (merge (dict "objectName" $account "w" .Values.operator.serviceAccount) $c) }}
{{- if .Values.global.rbac.create }}
---
# It has no access to the Secrets, the pods or the claims of this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
rules:
  - {apiGroups: [smeshery.io], resources: [identities], verbs: [list, watch, create, update, patch, delete]}
  - {apiGroups: [smeshery.io], resources: [identitysets, storagepools, workerpools], verbs: [list, watch]}
  - {apiGroups: [smeshery.io], resources: [identities/status, identitysets/status, storagepools/status, workerpools/status], verbs: [update]}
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $inKeys | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $inKeys | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-keys}
subjects: {{ toJson $subjects }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $inWorkers | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [podtemplates, persistentvolumeclaims], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, create, delete]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create, update]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list, watch, create, patch, delete]}
  - {apiGroups: [batch], resources: [jobs], verbs: [list, watch, create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $inWorkers | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-workers}
subjects: {{ toJson $subjects }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- $global | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{- $global | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $clusterName }}}
subjects: {{ toJson $subjects }}
{{- end }}
---
# RBAC cannot limit a patch to some labels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $global | nindent 2 }}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [nodes], operations: [UPDATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == 'system:serviceaccount:{{ $namespace }}:{{ $account }}'"}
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
metadata: {{- $global | nindent 2 }}
spec: {policyName: {{ $clusterName }}, validationActions: [Deny]}
{{- end }}
