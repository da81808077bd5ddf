{{/* What each kind of pod needs in a network of mainnet's size. */}}
{{- define "smeshery.requests" -}}
single: {cpu: 1, memory: 6Gi, ephemeral-storage: 2200Mi}
# Its temporary files have the lists of ATXs.
gossip: {cpu: 100m, memory: 512Mi, ephemeral-storage: 2200Mi}
# For the leader; a standby uses about half.
consensus: {cpu: 250m, memory: 3Gi}
state: {cpu: 50m, memory: 256Mi}
# With the dataset of RandomX.
activation: {cpu: 500m, memory: 2560Mi}
api-gateway: {cpu: 20m, memory: 256Mi}
bootstrap: {cpu: 10m, memory: 128Mi}
# On a busy Kubernetes node it needs the largest share: leases last only seconds.
postgres: {cpu: 500m, memory: 1Gi}
nats: {cpu: 50m, memory: 256Mi}
# For a thousand identities.
operator: {cpu: 20m, memory: 96Mi}
# With the dataset of RandomX.
storage-workers: {cpu: 500m, memory: 3Gi}
# With the dataset of RandomX.
k2pow-workers: {cpu: 500m, memory: 3Gi}
# A WorkerPool adds the GPU.
gpu-workers: {cpu: 500m, memory: 1Gi}
# For a small network. A bootnode of a large one needs as much as single.
bootnode: {cpu: 100m, memory: 640Mi, ephemeral-storage: 16Mi}
# A round takes one whole core, and a slower core lowers the weight of all its members.
poet: {cpu: 1, memory: 384Mi}
# RandomX needs 256 MiB.
certifier: {cpu: 50m, memory: 320Mi}
migrate: {cpu: 10m, memory: 32Mi}
# The container of that Job that imports a snapshot.
snapshot: {cpu: 1, memory: 1Gi}
test: {cpu: 10m, memory: 32Mi}
# Its commands may use more.
toolbox: {cpu: 10m, memory: 32Mi}
{{- end }}

{{/*
The resources of a container, as JSON. It takes the dict of _objects.tpl. That dict may have the key of
smeshery.requests as requests, if the key is neither the kind of w nor the component.
*/}}
{{- define "smeshery.resources" -}}
{{- $given := (include "smeshery.podValues" . | fromJson).resources | default dict }}
{{- $limits := $given.limits | default dict }}
{{- $requests := dict }}
{{- range $resource, $amount := get (include "smeshery.requests" . | fromYaml) (coalesce .requests (.w).kind .name) | default dict }}
  {{- /* Kubernetes refuses a request above the limit. */}}
  {{- $limit := get $limits $resource | default $amount }}
  {{- $exceeds := gt (include "smeshery.quantity" $amount | float64) (include "smeshery.quantity" $limit | float64) }}
  {{- $_ := set $requests $resource (ternary $limit $amount $exceeds) }}
{{- end }}
{{- range $resource, $amount := $given.requests }}
  {{- if kindIs "invalid" $amount }}{{ $_ := unset $requests $resource }}{{ else }}{{ $_ := set $requests $resource $amount }}{{ end }}
{{- end }}
{{- $out := dict "requests" $requests }}
{{- with $limits }}{{ $_ := set $out "limits" . }}{{ end }}
{{- toJson $out }}
{{- end }}

{{/* It takes a quantity of Kubernetes, such as 500m or 3Gi, and returns its number. */}}
{{- define "smeshery.quantity" -}}
{{- $factors := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
{{- $unit := regexFind "[A-Za-z]+$" (toString .) }}
{{- mulf (toString . | trimSuffix $unit) (get $factors $unit | default 1) }}
{{- end }}
