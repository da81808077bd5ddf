# The PoET of node-0's schedule "late"; values/node-0.yaml has the same times. A PoET needs Postgres and NATS, so it
# runs in a whole node, which has no peers and does not smesh.
{{- $node := fromJson .Values.nodeValues }}
apiVersion: v1
kind: ConfigMap
metadata: {name: late-poet}
data:
  config.json: {{ pick $node.config "genesis" "main" "hare3" "beacon" "poet" | merge (dict "preset" $node.network "p2p" (dict "disable-natport" true)) | toJson | quote }}
---
apiVersion: v1
kind: Service
metadata: {name: late-poet}
spec:
  selector: {app: late-poet}
  ports: [{port: 10010}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: late-poet}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: late-poet}}
  template:
    metadata: {labels: {app: late-poet}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: poet
          image: smeshery-full:{{ .Values.tag }}
          args:
            - run
            - --config=/config/config.json
            - --data-dir=/data/node
            - --poet-listener=:10010
            - --phase-shift=70s
            - --cycle-gap=60s
          securityContext: {{ include "restricted" . }}
          resources: {requests: {cpu: 20m}}
          volumeMounts: [{name: data, mountPath: /data}, {name: shm, mountPath: /dev/shm}, {name: config, mountPath: /config}]
      volumes:
        - {name: data, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}}
        - {name: config, configMap: {name: late-poet}}
