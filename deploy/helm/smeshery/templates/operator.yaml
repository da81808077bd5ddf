{{- if .Values.operator.enabled }}
{{- $v := .Values }}{{ $release := .Release.Name }}
{{- $c := dict "root" . "name" "operator" "image" "smeshery-operator" "w" $v.operator }}
{{- /* Only the public entries of these Secrets, by their paths. Resources report missing ones. */}}
{{- $certificates := list }}{{ $sources := list }}
{{- range list (list $v.certificateSecret "tls.crt") (list $v.postServices.caSecret "ca.crt") (list $v.privateAPI.caSecret "ca.crt") (list $v.operator.certificateSecret "tls.crt") (list $v.operator.certificateSecret "ca.crt") | uniq }}
  {{- if first . }}
    {{- $certificates = append $certificates (join "/" .) }}
    {{- $sources = append $sources (dict "secret" (dict "name" (first .) "optional" true "items" (list (dict "key" (last .) "path" (join "/" .))))) }}
  {{- end }}
{{- end }}
{{- $_ := merge $c (dict "affinity" (include "smeshery.spread" $c) "separate" true) }}
{{- include "smeshery.stopIfIncompatible" (list "Deployment" $c) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "smeshery.metadata" $c | nindent 2 }}
  annotations: {{- include "smeshery.compatibleFrom" $ | nindent 4 }}
spec:
  replicas: {{ ternary 0 (int $v.operator.replicas) $v.stopped }}
  selector:
    matchLabels: {{- include "smeshery.selector" $c | nindent 6 }}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      serviceAccountName: {{ $release }}-operator
      containers:
        - name: operator
          {{- include "smeshery.container" $c | nindent 10 }}
          args:
            - --namespace={{ .Release.Namespace }}
            - --key-namespace={{ include "smeshery.keyNamespace" . }}
            - --release={{ $release }}
            - --api={{ $release }}-private-api:9093
            - --ca-cert=/secrets/ca.crt
            - --cert=/secrets/tls.crt
            - --key=/secrets/tls.key
            - --key-transfer-secret-file=/secrets/key-transfer
            {{- range $certificates }}
            - --check-certificate=/certificates/{{ . }}
            {{- end }}
            - --interval={{ $v.operator.interval }}
            - --metrics-listener=:9090
          ports: [{name: metrics, containerPort: 9090}]
          {{- include "smeshery.probes" . | nindent 10 }}
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: certificates, mountPath: /certificates, readOnly: true}
      volumes:
        - {name: certificates, projected: {defaultMode: 0440, sources: {{ toJson $sources }}}}
        - {name: secrets, projected: {defaultMode: 0440, sources: {{ include "smeshery.operatorSecrets" . | fromYamlArray | toJson }}}}
---
apiVersion: v1
kind: Service
metadata: {{- include "smeshery.metadata" $c | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: metrics, port: 9090, targetPort: metrics}]
{{- end }}
