{{- if and .Values.networkPolicy.enabled .Values.operator.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $c := dict "root" . "namespace" (include "smeshery.workerNamespace" .) }}
{{- $pods := dict }}
{{- range $key, $component := dict "activation" "activation" "storage" "storage-workers" "gpu" "gpu-workers" }}
  {{- $_ := set $pods $key (dict "matchLabels" (include "smeshery.selector" (dict "root" $ "name" $component) | fromYaml) | toJson) }}
{{- end }}

{{- /* A peer without a namespace is in the namespace of its policy, but the user's rules mean the node's. */}}
{{- $ofNode := dict "matchLabels" (dict "kubernetes.io/metadata.name" (include "smeshery.namespace" .)) }}
{{- $ingress := deepCopy $policy.ingress }}{{ $egress := deepCopy $policy.egress }}
{{- with $policy.metricsFrom }}{{ $ingress = append $ingress (dict "from" (deepCopy .) "ports" (list (dict "port" 9090))) }}{{ end }}
{{- range concat $ingress $egress }}
  {{- range or .from .to }}
    {{- if not (pick . "namespaceSelector" "ipBlock") }}{{ $_ := set . "namespaceSelector" $ofNode }}{{ end }}
  {{- end }}
{{- end }}
# Of the node, a worker reaches only the listener for workers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (set $c "name" "workers") | nindent 2 }}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress: {{ toJson $ingress }}
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    - to: [{namespaceSelector: {{ toJson $ofNode }}, podSelector: {{ $pods.activation }}}]
      ports: [{port: 9097}]
    {{- include "smeshery.items" $egress | indent 4 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (set $c "name" "gpu-workers") | nindent 2 }}
spec:
  podSelector: {{ $pods.gpu }}
  policyTypes: [Ingress]
  ingress:
    - {from: [{podSelector: {{ $pods.storage }}}], ports: [{port: 9096}]}
---
# Storage workers get labels from GPU workers, and copy them from each other.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smeshery.metadata" (set $c "name" "storage-workers") | nindent 2 }}
spec:
  podSelector: {{ $pods.storage }}
  policyTypes: [Ingress, Egress]
  ingress:
    - {from: [{podSelector: {{ $pods.storage }}}], ports: [{port: 9098}]}
  egress:
    - {to: [{podSelector: {{ $pods.gpu }}}], ports: [{port: 9096}]}
    - {to: [{podSelector: {{ $pods.storage }}}], ports: [{port: 9098}]}
{{- end }}
