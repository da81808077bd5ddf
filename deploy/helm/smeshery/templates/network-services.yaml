{{- $v := .Values }}{{ $keys := $v.networkServices.keySecret }}
{{- $all := include "smeshery.networkServices" . | fromYaml }}
{{- $configured := include "smeshery.configured" . | fromYaml }}
{{- range $name, $w := $all }}
{{- $stateful := ne $w.kind "certifier" }}
{{- $c := dict "root" $ "name" $name "w" $w "image" (get $configured $name).image }}
{{- $_ := set $c "affinity" (include "smeshery.spread" $c) }}
{{- $first := eq $name (first $w.siblings) }}
{{- if $first }}
  {{- $budget := dict "root" $ "name" (print $w.kind "s") "w" $w "pods" (mul $w.replicas (len $w.siblings)) }}
  {{- include "smeshery.disruptionBudget" (set $budget "selector" (include "smeshery.siblings" $c)) }}
{{- end }}
---
apiVersion: apps/v1
kind: {{ if $stateful }}StatefulSet{{ else }}Deployment{{ end }}
{{ include "smeshery.controller" $c }}
  replicas: {{ int $w.replicas }}
  {{- if $stateful }}
  {{- include "smeshery.stateful" (merge (dict "serviceSuffix" "-metrics") $c) | nindent 2 }}
  {{- /* An upgrade restarts one of each kind (docs/design/kubernetes.md). OnDelete forbids rollingUpdate. Server-side
  apply removes that field only if the chart has set it, and client-side apply removes its default only for a null. */}}
  {{- if $first }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- else }}
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- end }}
  {{- else }}
  {{- include "smeshery.strategy" $c | nindent 2 }}
  {{- end }}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      containers:
        - name: smeshery
          {{- include "smeshery.container" $c | nindent 10 }}
          args:
            - run
            {{- if $stateful }}
            - --network=/config/network.json
            {{- else }}
            - certifier
            {{- end }}
            - --config=/config/config.json
            {{- include "smeshery.items" $w.extraArgs | indent 12 }}
          {{- if not $stateful }}
          {{- /* Until its Service sends no more connections. */}}
          lifecycle: {preStop: {sleep: {seconds: 3}}}
          {{- end }}
          ports: [{name: metrics, containerPort: 9090}, {name: {{ $w.kind }}, containerPort: {{ $w.port }}}]
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            {{- if $stateful }}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
            {{- end }}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: config, configMap: {name: {{ include "smeshery.configMapName" (list $ $name) }}}}
        - name: secrets
          projected:
            defaultMode: 0440
            sources: {{ include "smeshery.secretFile" (list $keys (print $name ".key") "key") | fromYamlArray | toJson }}
        {{- if $stateful }}
        - {name: tmp, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}}
        {{- end }}
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" (dict "root" $ "name" $name "service" $w.service) }}
  {{- if eq $w.kind "bootnode" }}
  {{- /* It is not ready before it has synced, and for that it needs peers. */}}
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: {{ $w.kind }}, port: {{ $w.port }}{{ with $w.service.nodePort }}, nodePort: {{ . }}{{ end }}}]
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" (dict "root" $ "name" $name "suffix" "-metrics" "labels" (dict "smeshery.io/network-service" $name)) }}
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: metrics, port: 9090}]
{{- if $v.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "smeshery.selector" $c | nindent 6 }}
  {{- /* Only a bootnode opens connections. */}}
  policyTypes: [Ingress{{ if ne $w.kind "bootnode" }}, Egress{{ end }}]
  ingress: [{ports: [{port: {{ $w.port }}}]}]
{{- end }}
{{- end }}
