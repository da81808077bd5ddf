apiVersion: v1
kind: Secret
metadata: {name: bootnode}
data:
  node-1-node-0.key: {{ b64enc .Values.bootnodeKey }}
