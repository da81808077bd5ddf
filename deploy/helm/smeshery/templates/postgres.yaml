{{- define "smeshery.postgresProbes" -}}
startupProbe: {exec: {command: [pg_isready]}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 3600}
{{- end }}

{{- if and (eq .Values.mode "split") (not .Values.postgres.url) }}
{{- $c := dict "root" . "name" "postgres" "w" .Values.postgres.server "image" "smeshery-full" "probes" (include "smeshery.postgresProbes" .) }}
{{- /* A process has two pools of 8, and one more replica during a rollout. */}}
{{- $connections := 20 }}
{{- range .Values.services }}
  {{- $connections = add $connections (mul 16 (include "smeshery.replicas" (dict "root" $ "w" .) | add1)) }}
{{- end }}
apiVersion: v1
kind: Service
{{ include "smeshery.service" $c }}
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: postgres, port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "smeshery.controller" $c }}
  {{- include "smeshery.stateful" $c | nindent 2 }}
  {{- /* Nothing is signed while it restarts, so the operator chooses when. */}}
  updateStrategy: {type: OnDelete}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      containers:
        - name: postgres
          {{- include "smeshery.container" $c | nindent 10 }}
            - {name: PGDATA, value: /data/postgres}
            - {name: PGHOST, value: /tmp}
            - {name: PGDATABASE, value: postgres}
            - {name: PGUSER, value: {{ quote .Values.postgres.owner }}}
          command:
            - bash
            - -euc
            - |
              if [[ ! -e $PGDATA ]]; then
                rm -rf /data/new /tmp/templates
                # Linux kills a pod that uses huge pages without requesting them. This initdb has no flag for settings.
                cp -rs "$(initdb --show 2>&1 | sed -n 's/^share_path=//p')" /tmp/templates
                sed -i '$a huge_pages = off' /tmp/templates/postgresql.conf.sample
                initdb /data/new -L /tmp/templates --username "$PGUSER" --pwfile <(cut -d: -f5 /secrets/pgpass) \
                  --auth-local trust --auth-host scram-sha-256 --encoding UTF8 --locale C --data-checksums
                echo 'host all all all scram-sha-256' >>/data/new/pg_hba.conf
                sync /data/new/pg_hba.conf
                mv /data/new "$PGDATA"
                sync /data
              fi
              # Postgres reads a rotated certificate only when it is told to. It would take the end of this loop for a crash.
              loaded=$(</secrets/postgres.crt)
              (
                set +e
                while :; do
                  sleep 5
                  current=$(cat /secrets/postgres.crt)
                  [[ $current == "$loaded" ]] || { pg_ctl reload && loaded=$current; }
                done
              ) &
              exec postgres -h '*' -k /tmp -c max_connections={{ $connections }} -c shared_buffers=256MB -c work_mem=16MB -c jit=off -c random_page_cost=1.1 \
                -c wal_compression=zstd -c max_wal_size=4GB -c checkpoint_timeout=30min \
                -c ssl=on -c ssl_cert_file=/secrets/postgres.crt -c ssl_key_file=/secrets/postgres.key "$@"
            - postgres
            {{- include "smeshery.items" $c.w.extraArgs | indent 12 }}
          ports: [{name: postgres, containerPort: 5432}]
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- /* After SIGTERM it would wait for all clients to leave. */}}
          lifecycle: {preStop: {exec: {command: [pg_ctl, stop, --mode=fast, --no-wait]}}}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: tmp, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- include "smeshery.ownerSecrets" . | indent 14 }}
              {{- range list "postgres.crt" "postgres.key" }}
              {{- include "smeshery.secretFile" (list (print (include "smeshery.fullname" $) "-credentials") . .) | indent 14 }}
              {{- end }}
{{- include "smeshery.disruptionBudget" (set $c "pods" 1) }}
{{- end }}
