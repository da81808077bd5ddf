{{- if eq .Values.mode "split" }}
{{- /*
No hook: before an install there is no database, and after it `helm --wait` would wait for pods that
wait for the migration. A Job cannot be changed, so its name changes with the values.
*/}}
{{- $suffix := print (toJson .Values) .Chart.Version .Chart.AppVersion .Release.Revision | sha256sum | trunc 8 | print "-" }}
{{- $prefix := include "smeshery.fullname" . }}
{{- $c := dict "root" . "name" "migrate" "suffix" $suffix "image" "smeshery" "w" .Values.migration "ends" true }}
{{- $_ := set $c "checkpoint" (include "smeshery.checkpointFile" .) }}
{{- $_ := set $c "affinity" (include "smeshery.checkpointAffinity" $c) }}
{{- $recovery := include "smeshery.recoveryURI" . }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  backoffLimit: 20
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      restartPolicy: OnFailure
      initContainers:
        {{- include "smeshery.awaitCheckpoint" $c | indent 8 }}
        {{- if not .Values.postgres.url }}
        - name: wait
          {{- include "smeshery.container" $c | nindent 10 }}
          args: [node, wait, "tcp://{{ include "smeshery.host" (list . "postgres") }}:5432"]
          {{- include "smeshery.mounts" $c | nindent 10 }}
        {{- end }}
        {{- /* It comes first: services can log in only after the migration has set their passwords. */}}
        {{- with .Values.snapshot.url }}
        {{- $import := merge (dict "requests" "snapshot") $c }}
        - name: snapshot
          {{- include "smeshery.container" $import | nindent 10 }}
            - {name: PGUSER, value: {{ quote $.Values.postgres.owner }}}
            - {name: SQLITE_TMPDIR, value: /work}
          args:
            - node
            - snapshot
            - import
            - {{ quote . }}
            - --if-empty
            {{- with $.Values.snapshot.sha256 }}
            - --sha256={{ . }}
            {{- end }}
            - --network=/config/network.json
            - --config=/config/config.json
            - {{ print "--database=" (include "smeshery.database" $) | quote }}
            - --work-dir=/work
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: work, mountPath: /work}
        {{- end }}
      containers:
        - name: migrate
          {{- include "smeshery.container" $c | nindent 10 }}
            - {name: PGUSER, value: {{ quote .Values.postgres.owner }}}
          args:
            - node
            - migrate
            - {{ print "--database=" (include "smeshery.database" .) | quote }}
            - --passfile=/secrets/services.pgpass
            {{- /* No service has the role that may restore a checkpoint. */}}
            {{- if $recovery }}
            - --network=/config/network.json
            - --config=/config/config.json
            {{- end }}
            {{- include "smeshery.items" $c.w.extraArgs | indent 12 }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            {{- if $c.checkpoint }}
            - {name: checkpoint, mountPath: /checkpoint, readOnly: true}
            {{- end }}
      {{- include "smeshery.volumes" $c | indent 6 }}
        {{- if $c.checkpoint }}
        - {name: checkpoint, persistentVolumeClaim: {claimName: {{ $prefix }}-checkpoint}}
        {{- end }}
        - {name: config, configMap: {name: {{ include "smeshery.configMapName" (list . "state") }}}}
        {{- if .Values.snapshot.url }}
        - name: work
          {{- with .Values.snapshot.storage }}
          ephemeral:
            volumeClaimTemplate:
              spec: {{- include "smeshery.claim" (dict "root" $ "w" (dict "storage" .)) | nindent 16 }}
          {{- else }}
          emptyDir: {}
          {{- end }}
        {{- end }}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- include "smeshery.ownerSecrets" . | indent 14 }}
              {{- include "smeshery.secretFile" (list (print $prefix "-credentials") "services.pgpass" "services.pgpass") | indent 14 }}
{{- end }}
