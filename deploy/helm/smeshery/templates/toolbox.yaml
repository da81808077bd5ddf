{{- $split := eq .Values.mode "split" }}
{{- if and .Values.toolbox (or $split .Values.stopped) }}
{{- $prefix := include "smeshery.fullname" . }}
{{- /* It shares a volume with these pods, so it needs their place and their user. */}}
{{- $w := omit (ternary .Values.services.activation .Values.single $split) "resources" "image" "extraContainers" }}
{{- $c := dict "root" . "name" "toolbox" "w" $w "image" "smeshery-full" }}
{{- $_ := set $c "affinity" (include "smeshery.keysAffinity" $c) }}
apiVersion: apps/v1
kind: Deployment
{{ include "smeshery.controller" $c }}
  strategy: {type: Recreate}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      terminationGracePeriodSeconds: 1
      containers:
        - name: toolbox
          {{- include "smeshery.container" $c | nindent 10 }}
            - {name: SMESHERY_NETWORK, value: /config/network.json}
            {{- if $split }}
            - {name: DATABASE, value: {{ include "smeshery.database" . | replace "/secrets/pgpass" "/tmp/pgpass" | quote }}}
            - {name: PGUSER, value: {{ quote .Values.postgres.owner }}}
            {{- end }}
          {{- /* A restore may begin with a new volume. */}}
          {{- if not $split }}
          command: [sh, -ec, mkdir -p -m 700 /data/node; exec sleep infinity]
          {{- else }}
          {{- /* psql refuses a password file that the group can read. */}}
          command: [sh, -ec, mkdir -p -m 700 /data/node; install -m 600 /secrets/pgpass /tmp; exec sleep infinity]
          {{- end }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /config, readOnly: true}
            {{- if $split }}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            {{- end }}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: data, persistentVolumeClaim: {claimName: {{ printf (ternary "%s-keys" "data-%s-node-0" $split) $prefix }}}}
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ include "smeshery.configMapName" (list . (ternary "activation" "node" $split)) }}}}
        {{- if $split }}
        - name: secrets
          projected:
            defaultMode: 0440
            sources: {{- include "smeshery.ownerSecrets" . | indent 14 }}
        {{- end }}
{{- end }}
