{{- define "smeshery.natsProbes" -}}
startupProbe: {httpGet: {path: /healthz, port: 8222}, periodSeconds: 1, failureThreshold: 600}
livenessProbe: {httpGet: {path: /healthz, port: 8222}, periodSeconds: 20, timeoutSeconds: 10}
{{- end }}

{{- define "smeshery.natsConfig" -}}
http_port: 8222
max_pending: 256MB
ping_interval: "2s"
ping_max: 2
jetstream { store_dir: /data }
{{ end }}

{{- if and (eq .Values.mode "split") (not .Values.nats.url) }}
{{- $c := dict "root" . "name" "nats" "w" .Values.nats.server "image" "smeshery-full" "probes" (include "smeshery.natsProbes" .) }}
{{- $_ := set $c "checksum" (include "smeshery.natsConfig" . | sha256sum) }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
data: {{- dict "nats.conf" (include "smeshery.natsConfig" .) | toYaml | nindent 2 }}
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" $c }}
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: nats, port: 4222}]
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "smeshery.controller" $c }}
  {{- include "smeshery.stateful" $c | nindent 2 }}
  updateStrategy: {type: {{ ternary "RollingUpdate" "OnDelete" .Values.nats.restartOnUpgrade }}}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      containers:
        - name: nats
          {{- include "smeshery.container" $c | nindent 10 }}
          {{- /* Debian's server never drops a lost Kubernetes node's client while it has messages for it. */}}
          args:
            - run
            - nats-server
            - /config/nats.conf
            {{- /* The image's release decides the permissions. The server follows the changes of the Secret. */}}
            - --keys=/secrets
            {{- include "smeshery.items" $c.w.extraArgs | indent 12 }}
          ports: [{name: nats, containerPort: 4222}]
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: config, configMap: {name: {{ include "smeshery.fullname" . }}-nats}}
        - name: secrets
          secret:
            secretName: {{ include "smeshery.fullname" . }}-credentials
            defaultMode: 0440
            items:
              {{- range $service, $_ := .Values.services }}
              - {key: {{ $service }}.nk, path: {{ $service }}.nk}
              {{- end }}
{{- include "smeshery.disruptionBudget" (set $c "pods" 1) }}
{{- end }}
