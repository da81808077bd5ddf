# It prints the table of the nodes, and compares them.
apiVersion: v1
kind: ConfigMap
metadata: {name: observer}
data:
  config.json: {{ toJson .Values.network }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: observer}
spec:
  serviceName: observer
  selector: {matchLabels: {app: observer}}
  template:
    metadata: {labels: {app: observer}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: observer
          image: smeshery:{{ .Values.tag }}
          args:
            - testnet
            - attach
            - /network/config.json
            - --data-dir=/data
            - --prometheus=http://prometheus:9090
            {{- range .Values.nodes }}
            - --node={{ . }}={{ . }}-api:9092
            {{- end }}
          securityContext: {{ include "restricted" . }}
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: data, mountPath: /data}, {name: network, mountPath: /network}]
      volumes: [{name: data, emptyDir: {}}, {name: network, configMap: {name: observer}}]
