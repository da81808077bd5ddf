{{- if and (eq .Values.mode "split") (not .Values.postgres.url) }}
{{- $c := dict "root" . "name" "postgres" "w" .Values.postgres.server "image" "smeshery-full" }}
{{- /* A process has two pools of 8, and one more replica during a rollout. */}}
{{- $connections := 20 }}
{{- range omit .Values.services "post-worker" }}{{ $connections = add $connections (mul 16 (add1 .replicas)) }}{{ end }}
apiVersion: v1
kind: Service
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: postgres, port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  {{- include "smeshery.stateful" $c | nindent 2 }}
  {{- /* Nothing is signed while it restarts, so the operator chooses when. */}}
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{- include "smeshery.selector" $c | nindent 6 }}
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
                rm -rf /data/new
                initdb /data/new --username "$PGUSER" --pwfile <(cut -d: -f5 /secrets/pgpass) \
                  --auth-local trust --auth-host scram-sha-256 --encoding UTF8 --locale C --data-checksums
                echo 'host all all all scram-sha-256' >>/data/new/pg_hba.conf
                sync /data/new/pg_hba.conf
                mv /data/new "$PGDATA"
                sync /data
              fi
              exec postgres -h '*' -k /tmp -c max_connections={{ $connections }} -c shared_buffers=256MB -c work_mem=16MB -c jit=off -c random_page_cost=1.1 \
                -c wal_compression=zstd -c max_wal_size=4GB -c checkpoint_timeout=30min
          ports: [{name: postgres, containerPort: 5432}]
          startupProbe: {exec: {command: [pg_isready]}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 3600}
          {{- /* After SIGTERM it would wait for all clients to leave. */}}
          lifecycle: {preStop: {exec: {command: [pg_ctl, stop, --mode=fast, --no-wait]}}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}}
        - name: secrets
          projected:
            defaultMode: 0440
            sources: {{- include "smeshery.ownerSecrets" . | indent 14 }}
{{- end }}
