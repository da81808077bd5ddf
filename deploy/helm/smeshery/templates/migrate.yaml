{{- if eq .Values.mode "split" }}
{{- /*
No hook: before an install there is no database, and after it `helm --wait` would wait for pods that
wait for the migration. A Job cannot be changed, so its name changes with the values.
*/}}
{{- $suffix := print (toJson .Values) .Chart.Version .Chart.AppVersion .Release.Revision | sha256sum | trunc 8 | print "-" }}
{{- $c := dict "root" . "name" "migrate" "suffix" $suffix "image" "smeshery" }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  backoffLimit: 20
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      restartPolicy: OnFailure
      {{- if not .Values.postgres.url }}
      initContainers:
        - name: wait
          {{- include "smeshery.container" $c | nindent 10 }}
          args: [wait, "tcp://{{ .Release.Name }}-postgres:5432"]
      {{- end }}
      containers:
        - name: migrate
          {{- include "smeshery.container" $c | nindent 10 }}
          args: [migrate, --database, {{ include "smeshery.database" . | quote }}, --passfile, /secrets/services.pgpass]
          env:
            - {name: PGUSER, value: {{ quote .Values.postgres.owner }}}
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- include "smeshery.ownerSecrets" . | indent 14 }}
              {{- include "smeshery.secretFile" (list (print .Release.Name "-credentials") "services.pgpass" "services.pgpass") | indent 14 }}
{{- end }}
