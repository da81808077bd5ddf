{{- /* Rules between values, which the schema could not explain. */}}
{{- $v := .Values }}{{ $split := eq $v.mode "split" }}
{{- $prefix := include "smeshery.fullname" . }}{{ $network := include "smeshery.networkName" . }}
{{- $preset := include "smeshery.preset" . }}{{ $settings := include "smeshery.settings" . | fromJson }}

{{- if not (or $v.network $v.networkFile) }}
  {{- fail (print "network is missing: add --set-file networkFile=config.json with the file of your network, "
    "or set network to a preset, such as standalone for a network of this node alone") }}
{{- end }}
{{- if and $v.networkFile $v.config.genesis }}
  {{- fail "networkFile and config.genesis both define a network: remove the values of the network from config" }}
{{- end }}
{{- if and (hasPrefix "http://" $v.snapshot.url) (not $v.snapshot.sha256) }}
  {{- fail "snapshot.sha256 is missing: anyone on the way could change a snapshot that comes over http" }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]*$" $prefix) }}
  {{- fail (printf "%q would begin the names of Services: expected a letter, and then letters, digits and dashes; set fullnameOverride" $prefix) }}
{{- end }}
{{- /* A parent chart may have these for its other charts. */}}
{{- if .Chart.IsRoot }}
  {{- range $key, $_ := pick $v.global "nodeSelector" "priorityClassName" "runtimeClassName" "hostUsers" "revisionHistoryLimit" }}
    {{- fail (printf "global.%s has no effect: set %s, which applies to all pods" $key $key) }}
  {{- end }}
{{- end }}
{{- $hrp := dig "main" "network-hrp" (get (dict "mainnet" "sm" "standalone" "standalone") $preset | default "stest") $settings }}
{{- if and (or $v.coinbase (include "smeshery.smeshes" .)) (not (hasPrefix (print $hrp "1") $v.coinbase)) }}
  {{- $exception := ternary "the operator requires it, as the default of its identities" "a node with identities.count: 0 needs none" $v.operator.enabled }}
  {{- fail (printf "coinbase: %q, expected an address of the network %s, which begins with %s1; `smeshery wallet create` makes one, and %s" $v.coinbase $network $hrp $exception) }}
{{- end }}
{{- if and (or (eq $preset "fastnet") (and (or $split $v.networkServices.poets.instances) (eq $preset "standalone"))) (not (dig "genesis" "genesis-time" "" $settings)) }}
  {{- fail (printf "config.genesis.genesis-time is missing: the preset %s has none; for a new network add --set config.genesis.genesis-time=%s, and keep that value" $preset (dateInZone "2006-01-02T15:04:05Z" now "UTC")) }}
{{- end }}
{{- with dig "genesis" "genesis-time" "" $settings }}
  {{- if (toDate "2006-01-02T15:04:05Z07:00" (toString .)).IsZero }}{{ fail (printf "config.genesis.genesis-time: %v, expected a time such as 2030-01-02T03:04:05Z" .) }}{{ end }}
{{- end }}
{{- if and (not $split) (or $v.postgres.url $v.nats.url $v.operator.enabled) }}
  {{- fail "postgres.url, nats.url and operator.enabled require mode: split" }}
{{- end }}
{{- $units := include "smeshery.units" . | int64 }}{{ $limits := include "smeshery.unitLimits" . | fromJsonArray }}
{{- $low := first $limits | int64 }}{{ $high := last $limits | int64 }}
{{- if and (include "smeshery.smeshes" .) (or (lt $units $low) (gt $units $high)) }}
  {{- fail (printf "identities.units: %d, expected %d to %d on %s" $units $low $high $network) }}
{{- end }}
{{- if and (eq $preset "standalone") (not (include "smeshery.smeshes" .)) }}
  {{- fail "identities.count: 0, but a standalone network without identities makes no blocks" }}
{{- end }}
{{- $hasDisks := or (not $split) $v.operator.enabled $v.postServices.caSecret (include "smeshery.workersPublished" .) }}
{{- if and (include "smeshery.smeshes" .) (not $hasDisks) }}
  {{- fail "identities.count: mode split has no disk of its own; set operator.enabled, or workers.service.type for machines outside of the cluster" }}
{{- end }}
{{- if and $v.operator.enabled (not $v.identities.initialize) }}
  {{- fail "operator.enabled requires a pattern in identities.initialize, even one that matches no key file" }}
{{- end }}
{{- if and $v.operator.enabled (gt (len (include "smeshery.workerNamespace" .)) 63) }}
  {{- fail (printf "the namespace of workers would be %s, expected at most 63 characters: use shorter names" (include "smeshery.workerNamespace" .)) }}
{{- end }}
{{- if and $v.operator.enabled (eq (include "smeshery.operatorAccount" .) (include "smeshery.serviceAccount" .)) }}
  {{- fail "operator.serviceAccount.name must differ from serviceAccount.name: only the operator may read the keys of its identities" }}
{{- end }}
{{- if regexMatch "@|password=|user=" (print $v.postgres.url $v.nats.url) }}
  {{- fail "postgres.url and nats.url must have no user or password: each service has its own credentials" }}
{{- end }}
{{- if and $v.postgres.url (not $v.postgres.ownerSecret) }}
  {{- fail "postgres.url requires postgres.ownerSecret" }}
{{- end }}
{{- if ne (empty $v.nats.url) (empty $v.nats.keySecret) }}
  {{- fail "nats.url and nats.keySecret require each other" }}
{{- end }}
{{- if and $v.postgres.caSecret (not $v.postgres.url) }}
  {{- fail "postgres.caSecret requires postgres.url: the chart's own server has a generated certificate" }}
{{- end }}
{{- if and $v.nats.caSecret (not $v.nats.url) }}
  {{- fail "nats.caSecret requires nats.url: the chart's own servers have a generated certificate" }}
{{- end }}
{{- if and (or $v.postServices.caSecret $v.privateAPI.caSecret) (not $v.certificateSecret) }}
  {{- fail "certificateSecret is missing: postServices.caSecret and privateAPI.caSecret require it" }}
{{- end }}
{{- if and $v.privateAPI.caSecret (eq $v.privateAPI.caSecret $v.postServices.caSecret) }}
  {{- fail "privateAPI.caSecret must differ from postServices.caSecret: post-services could change the coinbase" }}
{{- end }}
{{- if and $v.operator.enabled (ne (empty $v.privateAPI.caSecret) (empty $v.operator.certificateSecret)) }}
  {{- fail "privateAPI.caSecret and operator.certificateSecret require each other: the operator is a client of the private API" }}
{{- end }}
{{- $n := $v.networkServices }}
{{- if and (or $n.bootnodes.instances $n.certifier.enabled (and $n.bootstrap.enabled $n.bootstrap.signed)) (not $n.keySecret) }}
  {{- fail "networkServices.keySecret is missing: bootnodes, the certifier and a bootstrap server that signs need the keys that `smeshery network create` has written" }}
{{- end }}
{{- if and $n.bootnodes.instances (eq $preset "standalone") }}
  {{- fail "networkServices.bootnodes: the network standalone has no peers" }}
{{- end }}
{{- range $name, $bootnode := $n.bootnodes.instances }}
  {{- if contains "/p2p/" $bootnode.advertise }}
    {{- fail (printf "networkServices.bootnodes.instances.%s.advertise: expected an address without /p2p/ and the peer id" $name) }}
  {{- end }}
{{- end }}
{{- if ne (empty $n.certifier.url) (empty $n.certifier.publicKey) }}
  {{- fail "networkServices.certifier.url and publicKey require each other" }}
{{- end }}
{{- if and $n.certifier.enabled (not (and $n.certifier.config.post_cfg $n.certifier.config.init_cfg)) }}
  {{- fail "networkServices.certifier.config requires post_cfg and init_cfg; `smeshery network create --certifier` writes them" }}
{{- end }}
{{- if and $split (eq $preset "standalone") (not $n.poets.instances) (not (dig "main" "poet-servers" "" $settings)) }}
  {{- fail "a standalone network of mode split needs a PoET: add one to networkServices.poets.instances, such as main: {}" }}
{{- end }}
{{- $peers := ternary (include "smeshery.replicas" (dict "root" . "w" $v.services.gossip) | int) 1 $split }}
{{- if and $v.p2p.advertise (ne (len $v.p2p.advertise) $peers) }}
  {{- fail (printf "p2p.advertise: %d addresses, expected %d, one for each peer" (len $v.p2p.advertise) $peers) }}
{{- end }}

{{- /* With other names, the node would start on empty volumes, and leave its keys behind. */}}
{{- $namespace := include "smeshery.namespace" . }}
{{- $keysOfMode := dict "single" (printf "data-%s-node-0" $prefix) "split" (print $prefix "-keys") }}
{{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
  {{- $name := .metadata.name }}{{ $labels := .metadata.labels | default dict }}
  {{- $isOfRelease := eq (get $labels "app.kubernetes.io/instance") $.Release.Name }}
  {{- $hasKeys := and $isOfRelease (regexMatch "^data-.+-node-0$|-keys$" $name) (has (get $labels "app.kubernetes.io/component") (list "node" "keys")) }}
  {{- if eq $name (get $keysOfMode (ternary "single" "split" $split)) }}
    {{- fail (printf "mode: %s, but the volume %s has this node's keys in the other mode; install another release, and move the identities" $v.mode $name) }}
  {{- else if and $hasKeys (ne $name (get $keysOfMode $v.mode)) }}
    {{- fail (printf "the names would begin with %s, but the volume %s has this node's keys; nameOverride and fullnameOverride cannot be changed after the install" $prefix $name) }}
  {{- end }}
{{- end }}
