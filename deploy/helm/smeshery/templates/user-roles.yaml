{{- if and .Values.operator.enabled .Values.global.rbac.create }}
{{- $resources := list }}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
  {{- $resources = append $resources (base $path | trimPrefix "smeshery.io_" | trimSuffix ".yaml") }}
{{- end }}
{{- $resources = append $resources "identitysets/scale" }}
{{- /* Kubernetes adds the rules of view to edit, and the rules of edit to admin. Only the operator writes a status. */}}
{{- $read := list "get" "list" "watch" }}
{{- $write := concat $read (list "create" "update" "patch" "delete" "deletecollection") }}
{{- range $role, $verbs := dict "view" $read "edit" $write }}
{{- $c := dict "root" $ "objectName" (print (include "smeshery.clusterName" $) "." $role) "namespace" "" }}
{{- $_ := set $c "labels" (dict (print "rbac.authorization.k8s.io/aggregate-to-" $role) "true") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
rules:
  - {apiGroups: [smeshery.io], resources: {{ toJson $resources }}, verbs: {{ toJson $verbs }}}
{{- end }}
{{- end }}
