{{- if .Values.operator.enabled }}
{{- $user := print "system:serviceaccount:" (include "smeshery.namespace" .) ":" (include "smeshery.operatorAccount" .) }}
{{- $paths := include "smeshery.hostPaths" . }}
{{- $seLinuxTypes := append (.Values.operator.seLinuxTypes | default list) "container_t" }}
{{- range $resource, $group := dict "pods" "" "jobs" "batch" "secrets" "" }}
{{- $name := print (include "smeshery.clusterName" $) "." $resource }}
{{- $metadata := include "smeshery.metadata" (dict "root" $ "name" "operator" "objectName" $name "namespace" "") }}
---
# Pod Security has no level that permits only some hostPath volumes. These policies take the place of "restricted", so
# that a compromised operator cannot take over a Kubernetes node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- $metadata | nindent 2 }}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [{{ quote $group }}], apiVersions: [v1], resources: [{{ $resource }}], operations: [CREATE]}]
  matchConditions:
    - {name: operator, expression: "request.userInfo.username == '{{ $user }}'"}
  {{- if eq $resource "jobs" }}
  validations:
    - message: the operator's Jobs are timers, and may have no pods
      expression: object.spec.?parallelism.orValue(1) == 0 && !has(object.spec.managedBy)
  {{- else if eq $resource "secrets" }}
  validations:
    - message: the operator's Secrets must be Opaque, so that Kubernetes puts no token into them
      expression: object.type == 'Opaque'
  {{- else }}
  variables:
    - {name: containers, expression: "object.spec.containers + object.spec.?initContainers.orValue([])"}
    - name: contexts
      expression: "[dyn(object.spec.securityContext)] + variables.containers.map(c, dyn(c.securityContext))"
  validations:
    {{- /* Not even a subdirectory: on a disk, that could be a link to any other directory. */}}
    - message: the operator's pods may mount only the host directories in the chart's value operator.hostDirectories
      expression: >-
        object.spec.?volumes.orValue([]).all(v, !has(v.hostPath) || v.hostPath.path in {{ $paths }})
    - message: the operator's pods may have no other kinds of volumes than workers need
      expression: >-
        object.spec.?volumes.orValue([]).all(v,
        has(v.hostPath) || has(v.persistentVolumeClaim) || has(v.emptyDir) || has(v.configMap) || has(v.secret))
    - message: the operator's pods may share no namespace and no port with their host
      expression: >-
        !object.spec.?hostNetwork.orValue(false) && !object.spec.?hostPID.orValue(false) &&
        !object.spec.?hostIPC.orValue(false) &&
        variables.containers.all(c, c.?ports.orValue([]).all(p, p.?hostPort.orValue(0) == 0))
    - message: the operator's pods may not run as root
      expression: >-
        object.spec.securityContext.?runAsNonRoot.orValue(false) &&
        variables.contexts.all(s, s.?runAsNonRoot.orValue(true) && s.?runAsUser.orValue(1) != 0)
    - message: the operator's pods may have no privileges and no capabilities
      expression: >-
        variables.containers.map(c, c.securityContext).all(s,
        !s.?privileged.orValue(false) && !s.?allowPrivilegeEscalation.orValue(true) &&
        'ALL' in s.?capabilities.?drop.orValue([]) && size(s.?capabilities.?add.orValue([])) == 0 &&
        s.?procMount.orValue('Default') == 'Default')
    - message: the operator's pods may not loosen seccomp, AppArmor or the kernel's settings, or SELinux beyond operator.seLinuxTypes
      expression: >-
        has(object.spec.securityContext.seccompProfile) && !has(object.spec.securityContext.sysctls) &&
        object.metadata.?annotations.orValue({}).all(key,
        !key.startsWith('container.apparmor.') || object.metadata.annotations[key] != 'unconfined') &&
        variables.contexts.all(s, !has(s.windowsOptions) &&
        s.?seccompProfile.?type.orValue('') != 'Unconfined' && s.?appArmorProfile.?type.orValue('') != 'Unconfined' &&
        s.?seLinuxOptions.?type.orValue('container_t') in {{ toJson $seLinuxTypes }} &&
        !s.?seLinuxOptions.?user.hasValue() && !s.?seLinuxOptions.?role.hasValue())
    - message: the operator's pods may use no service account but the default, and no token
      expression: >-
        object.spec.?serviceAccountName.orValue('default') == 'default' &&
        !object.spec.?automountServiceAccountToken.orValue(true)
    - message: the operator's pods may not change the owners of files with an fsGroup
      expression: "!has(object.spec.securityContext.fsGroup)"
  {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- $metadata | nindent 2 }}
spec: {policyName: {{ $name }}, validationActions: [Deny]}
{{- end }}
{{- end }}
