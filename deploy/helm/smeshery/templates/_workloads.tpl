{{/*
The workloads that run services, as YAML by name. Each has its values, and:
  service   what it runs; "all" in mode single
  kind      its key in smeshery.requests
  replicas  the number of its pods
  ports     its listeners for clients, by name
*/}}
{{- define "smeshery.workloads" -}}
{{- $v := .Values }}
{{- $ports := dict "activation" dict "gossip" (dict "p2p" 7513) "api-gateway" (dict "grpc" 9092 "json" 9070) }}
{{- if $v.networkServices.bootstrap.enabled }}{{ $_ := set $ports "bootstrap" (dict "bootstrap" 8080) }}{{ end }}
{{- if $v.postServices.caSecret }}{{ $_ := set $ports.activation "post" 9095 }}{{ end }}
{{- if or $v.operator.enabled (include "smeshery.workersPublished" .) }}{{ $_ := set $ports.activation "workers" 9097 }}{{ end }}
{{- if or $v.privateAPI.caSecret $v.operator.enabled }}{{ $_ := set (get $ports "api-gateway") "private" 9093 }}{{ end }}
{{- $out := dict }}
{{- if eq $v.mode "single" }}
  {{- $all := dict }}
  {{- range $ports }}{{ $all = merge $all . }}{{ end }}
  {{- $_ := set $out "node" (merge (dict "service" "all" "kind" "single" "replicas" 1 "ports" $all) $v.single) }}
{{- else }}
  {{- range $name, $s := omit $v.services (ternary "" "bootstrap" $v.networkServices.bootstrap.enabled) }}
    {{- $fixed := dict "service" $name "kind" $name "ports" (get $ports $name | default dict) }}
    {{- $_ := set $fixed "replicas" (include "smeshery.replicas" (dict "root" $ "w" $s) | int) }}
    {{- $_ := set $out $name (merge $fixed (omit $s "replicas" "replicaCount")) }}
  {{- end }}
{{- end }}
{{- toYaml $out }}
{{- end }}

{{/* The templates below take the dict of _objects.tpl. */}}

{{/* Only pods on one Kubernetes node can share a ReadWriteOnce volume. */}}
{{- define "smeshery.keysAffinity" -}}
podAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels: {{- include "smeshery.selector" (dict "root" .root) | nindent 10 }}
        matchExpressions:
          - {key: app.kubernetes.io/component, operator: In, values: [activation, toolbox]}
          - {key: smeshery.io/keys, operator: DoesNotExist}
{{- end }}

{{/* Replicas, and the services of a network that have one kind, prefer different Kubernetes nodes. */}}
{{- define "smeshery.spread" -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          {{- if .w.siblings }}
          {{- include "smeshery.siblings" . | nindent 10 }}
          {{- else }}
          matchLabels: {{- include "smeshery.selector" . | nindent 12 }}
          {{- end }}
{{- end }}

{{/*
Replicas of a Deployment use different Kubernetes nodes if there are several. Anti-affinity alone counts the
pods that are being replaced, and so can put leader and standby together.
*/}}
{{- define "smeshery.separate" -}}
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    matchLabelKeys: [pod-template-hash]
    labelSelector:
      matchLabels: {{- include "smeshery.selector" . | nindent 8 }}
{{- end }}

{{/* An init container that waits for the migration and the servers. */}}
{{- define "smeshery.wait" -}}
- name: wait
  {{- include "smeshery.container" . | nindent 2 }}
  args:
    - node
    - wait
    {{- if .root.Values.snapshot.url }}
    - --timeout=48h
    {{- end }}
    - {{ include "smeshery.database" .root | quote }}
    {{- if not .root.Values.nats.url }}
    - tcp://{{ include "smeshery.host" (list .root "nats") }}:4222
    {{- end }}
  {{- include "smeshery.mounts" . | nindent 2 }}
    - {name: secrets, mountPath: /secrets, readOnly: true}
{{- end }}
