{{- $v := .Values }}{{ $prefix := include "smeshery.fullname" . }}
{{- $configured := include "smeshery.configured" . | fromYaml }}
{{- range $name, $w := include "smeshery.workloads" . | fromYaml }}
{{- $image := (get $configured $name).image }}
{{- $c := dict "root" $ "name" $name "w" $w "image" $image }}
{{- $graceful := has $w.service (list "all" "gossip" "consensus" "state" "activation") }}
{{- $advertise := and $w.ports.p2p $v.p2p.advertise | default list }}
{{- $peerKeys := and $w.ports.p2p $v.p2p.keySecret }}
{{- /* The first replica of activation has the volume of the toolbox. Each other one has a volume with copies of the keys. */}}
{{- $parts := dict "" (int $w.replicas) }}
{{- if and (eq $name "activation") (gt (int $w.replicas) 1) }}{{ $parts = dict "" 1 "-replica" (sub $w.replicas 1) }}{{ end }}
{{- range $suffix, $replicas := $parts }}
{{- $c := dict "root" $ "name" $name "w" $w "image" $image "suffix" $suffix "copy" (ne $suffix "") }}
{{- $first := and (eq $name "activation") (not $c.copy) }}
{{- $stateful := and $w.storage (not $first) }}
{{- $_ := set $c "checkpoint" (and $w.ports.bootstrap (include "smeshery.checkpointFile" $)) }}
{{- $together := and (eq $name "bootstrap") (include "smeshery.checkpointAffinity" $c) | default "" }}
{{- if and $first (eq $w.accessMode "ReadWriteOnce") }}{{ $together = include "smeshery.keysAffinity" $c }}{{ end }}
{{- $_ := set $c "affinity" (print $together "\n" (include "smeshery.spread" (omit $c "copy"))) }}
{{- $_ := set $c "separate" (or $c.copy (not (or $w.storage $together))) }}
{{- $kind := "Deployment" }}
{{- if $stateful }}{{ $kind = "StatefulSet" }}{{ end }}
---
apiVersion: apps/v1
kind: {{ $kind }}
{{ include "smeshery.controller" (merge (dict "versioned" (eq $v.mode "split")) $c) }}
  replicas: {{ ternary 0 $replicas $v.stopped }}
  {{- if eq $name "gossip" }}
  {{- /* A replica is ready before it has peers. */}}
  minReadySeconds: 10
  {{- end }}
  {{- if $stateful }}
  {{- include "smeshery.stateful" $c | nindent 2 }}
  {{- else }}
  {{- include "smeshery.strategy" $c | nindent 2 }}
  {{- end }}
  template:
    {{- include "smeshery.pod" $c | nindent 4 }}
      {{- /* A graceful shutdown is within a layer of mainnet. */}}
      terminationGracePeriodSeconds: {{ ternary 345 45 $graceful }}
      initContainers:
        {{- include "smeshery.awaitCheckpoint" $c | indent 8 }}
        {{- if eq $v.mode "split" }}
        {{- include "smeshery.wait" $c | nindent 8 }}
        {{- end }}
        {{- if or $first (eq $w.service "all") }}
        - name: keys
          {{- include "smeshery.container" $c | nindent 10 }}
          args: [identity, create, --total, --count={{ include "smeshery.identityCount" $ }}, --data-dir=/data/node
            {{- if $first }}, {{ print "--database=" (include "smeshery.database" $c.root) | quote }}{{ end }}]
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: data, mountPath: /data}
        {{- end }}
        {{- if and (eq $w.service "all") $v.snapshot.url }}
        - name: snapshot
          {{- include "smeshery.container" $c | nindent 10 }}
          args: [node, snapshot, import, {{ quote $v.snapshot.url }}, --if-empty, --network=/config/network.json, --config=/config/config.json
            {{- with $v.snapshot.sha256 }}, --sha256={{ . }}{{ end }}]
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
        {{- end }}
      containers:
        - name: smeshery
          {{- include "smeshery.container" $c | nindent 10 }}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- if include "smeshery.backupSecrets" $c }}
            - {name: AWS_SHARED_CREDENTIALS_FILE, value: /secrets/backup-credentials}
            {{- end }}
          args:
            - run
            - --network=/config/network.json
            - --config=/config/{{ if $advertise }}$(POD){{ else }}config{{ end }}.json
            {{- if eq $v.mode "split" }}
            - --name=$(POD)
            {{- end }}
            {{- include "smeshery.items" (include "smeshery.podValues" $c | fromJson).extraArgs | indent 12 }}
          ports:
            - {name: metrics, containerPort: 9090}
            {{- range $port, $number := $w.ports }}
            - {name: {{ $port }}, containerPort: {{ $number }}{{ with and (eq $port "p2p") $v.p2p.hostPort }}, hostPort: {{ . }}{{ end }}}
            {{- end }}
          {{- include "smeshery.probes" $c | indent 10 }}
          {{- if has $name (list "api-gateway" "bootstrap") }}
          {{- /* Until Services send no more connections. */}}
          lifecycle: {preStop: {sleep: {seconds: 3}}}
          {{- else if $graceful }}
          lifecycle: {preStop: {httpGet: {path: /graceful-shutdown, port: metrics}}}
          {{- end }}
          {{- include "smeshery.mounts" $c | nindent 10 }}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if eq $w.service "all" }}
            - {name: shm, mountPath: /dev/shm}
            {{- end }}
            {{- if $peerKeys }}
            - {name: peer-keys, mountPath: /tmp/p2p.key, subPathExpr: $(POD).key, readOnly: true}
            {{- end }}
            {{- if $c.checkpoint }}
            - {name: checkpoint, mountPath: /checkpoint, readOnly: true}
            {{- end }}
      {{- include "smeshery.volumes" $c | indent 6 }}
        {{- if $c.checkpoint }}
        - {name: checkpoint, persistentVolumeClaim: {claimName: {{ $prefix }}-checkpoint}}
        {{- end }}
        - {name: config, configMap: {name: {{ include "smeshery.configMapName" (list $ $name) }}}}
        - {name: tmp, emptyDir: {}}
        - name: secrets
          projected:
            defaultMode: 0440
            sources: {{ include "smeshery.secrets" $c | fromYamlArray | toJson }}
        {{- if eq $w.service "all" }}
        - {name: shm, emptyDir: {medium: Memory}}
        {{- else if $first }}
        - {name: data, persistentVolumeClaim: {claimName: {{ $prefix }}-keys}}
        {{- else if not $stateful }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- if $peerKeys }}
        - {name: peer-keys, secret: {secretName: {{ $peerKeys }}, defaultMode: 0440}}
        {{- end }}
{{- end }}
{{- include "smeshery.disruptionBudget" (set $c "pods" $w.replicas) }}
{{- end }}
