# The network's bootstrap server, which also compares the nodes.
apiVersion: v1
kind: ConfigMap
metadata: {name: observer}
data:
  plan.json: {{ toJson .Values.plan }}
---
apiVersion: v1
kind: Service
metadata: {name: observer}
spec:
  selector: {app: observer}
  ports: [{port: 8080}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: observer}
spec:
  serviceName: observer
  selector: {matchLabels: {app: observer}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
  template:
    metadata: {labels: {app: observer}}
    spec:
      automountServiceAccountToken: false
      # It listens on the address that the nodes have for it.
      hostAliases: [{ip: 0.0.0.0, hostnames: [observer]}]
      containers:
        - name: observer
          image: smeshery:{{ .Values.tag }}
          args: [testnet, attach, /plan/plan.json, --data-dir=/data]
          securityContext: {{ include "restricted" . }}
          resources: {requests: {cpu: 20m}}
          volumeMounts: [{name: data, mountPath: /data}, {name: plan, mountPath: /plan}]
      volumes: [{name: plan, configMap: {name: observer}}]
