{{- if .Values.operator.enabled }}
{{- $v := .Values }}{{ $prefix := include "smeshery.fullname" . }}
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
{{- $replicas := include "smeshery.replicas" $c | int }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "smeshery.controller" $c }}
  replicas: {{ ternary 0 $replicas $v.stopped }}
  {{- include "smeshery.strategy" $c | nindent 2 }}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      containers:
        - name: operator
          {{- include "smeshery.container" $c | nindent 10 }}
          args:
            - --namespace={{ include "smeshery.namespace" . }}
            - --key-namespace={{ include "smeshery.keyNamespace" . }}
            - --worker-namespace={{ include "smeshery.workerNamespace" . }}
            - --release={{ .Release.Name }}
            - --name-prefix={{ $prefix }}
            - --api={{ include "smeshery.host" (list . "private-api") }}:9093
            {{- /* Existing certificates have only the short name. */}}
            - --api-server-name={{ $prefix }}-private-api
            - --ca-cert=/secrets/ca.crt
            - --cert=/secrets/tls.crt
            - --key=/secrets/tls.key
            - --key-transfer-secret-file=/secrets/key-transfer
            {{- range $certificates }}
            - --check-certificate=/certificates/{{ . }}
            {{- end }}
            - --interval={{ $v.operator.interval }}
            - --metrics-listener=:9090
            {{- include "smeshery.items" $v.operator.extraArgs | indent 12 }}
          ports: [{name: metrics, containerPort: 9090}]
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: certificates, mountPath: /certificates, readOnly: true}
      {{- include "smeshery.volumes" $c | indent 6 }}
        - {name: certificates, projected: {defaultMode: 0440, sources: {{ toJson $sources }}}}
        - {name: secrets, projected: {defaultMode: 0440, sources: {{ include "smeshery.operatorSecrets" . | fromYamlArray | toJson }}}}
---
apiVersion: v1
kind: Service
{{ include "smeshery.service" $c }}
  clusterIP: None
  selector: {{- include "smeshery.selector" $c | nindent 4 }}
  ports: [{name: metrics, port: 9090, targetPort: metrics}]
{{- include "smeshery.disruptionBudget" (set $c "pods" $replicas) }}
{{- end }}
