{{- define "smeshery.natsProbes" -}}
startupProbe: {httpGet: {path: /healthz, port: 8222}, periodSeconds: 1, initialDelaySeconds: 2, failureThreshold: 60}
livenessProbe: {httpGet: {path: /healthz, port: 8222}, periodSeconds: 20, timeoutSeconds: 10}
readinessProbe: {httpGet: {path: /healthz, port: 8222}, periodSeconds: 5, timeoutSeconds: 4}
{{- end }}

{{- define "smeshery.natsConfig" -}}
http_port: 8222
max_pending: 256MB
ping_interval: "2s"
ping_max: 2
tls { cert_file: /secrets/nats.crt, key_file: /secrets/nats.key }
{{- if gt (int .Values.nats.server.replicas) 1 }}
server_name: $POD
cluster {
  name: smeshery
  port: 6222
  no_advertise: true
  {{- /* A route needs a certificate of this CA, which only the servers have. */}}
  tls { cert_file: /secrets/nats.crt, key_file: /secrets/nats.key, ca_file: /secrets/nats-ca.crt }
  routes: [
    {{- range until (int .Values.nats.server.replicas) }}
    "nats://{{ include "smeshery.fullname" $ }}-nats-server-{{ . }}.{{ include "smeshery.host" (list $ "nats-routes") }}:6222"
    {{- end }}
  ]
}
{{- end }}
{{ end }}

{{- if and (eq .Values.mode "split") (not .Values.nats.url) }}
{{- $c := dict "root" . "name" "nats" "w" .Values.nats.server "image" "smeshery-full" "probes" (include "smeshery.natsProbes" .) }}
{{- $_ := merge $c (dict "affinity" (include "smeshery.spread" $c) "separate" true) }}
apiVersion: v1
kind: Service
{{ include "smeshery.service" $c }}
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: nats, port: 4222}]
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" (merge (dict "suffix" "-routes") $c) }}
  clusterIP: None
  {{- /* A server is connected to the others before it gets clients. */}}
  publishNotReadyAddresses: true
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
---
{{- /* It has no volumes. It is a StatefulSet for the stable names of its routes, and for the strategy OnDelete. */}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "smeshery.controller" (merge (dict "versioned" true "suffix" "-server") $c) }}
  serviceName: {{ include "smeshery.fullname" . }}-nats-routes
  podManagementPolicy: Parallel
  replicas: {{ int $c.w.replicas }}
  updateStrategy: {type: {{ ternary "RollingUpdate" "OnDelete" .Values.nats.restartOnUpgrade }}}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      containers:
        - name: nats
          {{- include "smeshery.container" $c | nindent 10 }}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          {{- /* Debian's server never drops a lost Kubernetes node's client while it has messages for it. */}}
          args:
            - run
            - nats-server
            - /config/nats.conf
            {{- /* The image's release decides the permissions. The server follows the changes of the Secret. */}}
            - --keys=/secrets
            - --keys=/secrets/other
            {{- include "smeshery.items" $c.w.extraArgs | indent 12 }}
          ports: [{name: nats, containerPort: 4222}, {name: routes, containerPort: 6222}]
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: config, configMap: {name: {{ include "smeshery.natsConfigMapName" . }}}}
        - name: secrets
          secret:
            secretName: {{ include "smeshery.fullname" . }}-credentials
            defaultMode: 0440
            items:
              {{- range list "nats.crt" "nats.key" "nats-ca.crt" }}
              - {key: {{ . }}, path: {{ . }}}
              {{- end }}
              {{- range $service, $_ := .Values.services }}
              - {key: {{ $service }}.nk, path: {{ $service }}.nk}
              - {key: {{ $service }}.other.nk, path: other/{{ $service }}.nk}
              {{- end }}
{{- include "smeshery.disruptionBudget" (set $c "pods" $c.w.replicas) }}
{{- end }}
