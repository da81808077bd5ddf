# The scenarios that take machines and servers away, for the script test.

# The identity farm-0, for SQL.
farm="(SELECT node_id FROM activation.identity_options WHERE key_file = 'farm-0.k8s.key') AS farm"

# Prints the CPU time and the memory of each pod's container.
usage() {
	local m
	for m in $control_plane $opencl_node; do docker exec "$m" crictl --timeout 1m stats -o json; done |
		jq -s '[.[].stats[] | select(.cpu.usageCoreNanoSeconds and .memory.workingSetBytes) | {key: .attributes.labels["io.kubernetes.pod.name"],
			value: {cpu: .cpu.usageCoreNanoSeconds.value, at: .cpu.timestamp, memory: .memory.workingSetBytes.value} | map_values(tonumber)}] | from_entries'
}

scenario_resources() {
	local before
	before=$(usage)
	sleep 80 # an epoch
	usage | jq -r --argjson before "$before" 'to_entries[] | $before[.key] as $b | select($b) |
		"\(.key)\t\((.value.cpu - $b.cpu) * 1000 / (.value.at - $b.at) | round)m\t\(.value.memory / 1048576 | round) MiB"' | sort | expand -t 50,58
}

# Sets task once the storage worker has a proof of farm-0.
proving() {
	task=$(sql "SELECT id FROM activation.tasks JOIN $farm USING (node_id) WHERE kind = 'PostProve' AND ended_at IS NULL AND taken_at < now() - interval '3 s'")
	[[ -n $task ]]
}

scenario_drain() {
	local task epoch
	signal rack-storage SIGUSR1 # a proof of this size takes a moment, so the worker is paused
	pause=1 eventually "the storage worker proves" proving
	epoch=$(($(layer) / 4))
	say "draining the storage worker in epoch $epoch"
	kubectl drain $control_plane --pod-selector smeshery.io/role=storage --delete-emptydir-data --timeout 5m
	kubectl uncordon $control_plane # the volumes are local
	eventually "the identity publishes" has ".epoch >= $epoch"
	has ".epoch == $epoch" || fail "the drain has cost the epoch"
	holds "attempts > 1 FROM activation.tasks WHERE id = $task" || fail "the proof was not interrupted"
	kubectl drain $opencl_node --ignore-daemonsets --delete-emptydir-data --timeout 5m
	kubectl uncordon $opencl_node
	recovers
}

# leads_on KUBERNETES_NODE replaces the leader of consensus unless it is there.
leads_on() {
	local pod
	pod=$(sql "SELECT split_part(holder, '/', 1) FROM consensus.lease JOIN consensus.lease_holders USING (holder)
		WHERE released_at IS NULL AND expires_at > now()")
	[[ -n $pod ]] || return
	[[ $(kubectl get pod "$pod" -o 'jsonpath={.spec.nodeName}') != "$1" ]] || return 0
	kubectl delete pod "$pod" >/dev/null
	return 1
}

# It freezes: connections stay open, and the leader wakes up after another has taken over.
scenario_kubernetes-node() {
	local leader
	eventually "consensus leads on $opencl_node" leads_on $opencl_node
	separated
	first=$(layer)
	trap 'docker unpause $opencl_node' EXIT
	docker pause $opencl_node
	kubectl wait node/$opencl_node --for condition=Ready=Unknown --timeout 5m
	# Not only by syncing: NATS must have stopped sending hare's messages to the lost leader.
	leader=$(sql "SELECT split_part(holder, '/', 1) FROM consensus.lease")
	eventually "node-0 follows hare without the Kubernetes node" logged "$leader" "hare output agreed" --since 15s
	docker unpause $opencl_node
	trap - EXIT
	eventually "the identity publishes again" has ".epoch >= $(($(layer) / 4))"
	recovers
}

scenario_servers() {
	local server
	for server in postgres nats; do
		first=$(layer)
		kubectl scale statefulset node-0-$server --replicas 0
		eventually "$server is gone" no_pods app.kubernetes.io/component=$server
		eventually "a whole layer has passed" reached $(($(layer) + 2))
		kubectl scale statefulset node-0-$server --replicas 1
		recovers
	done
}

# toolbox [FLAG...] starts the toolbox of node-0.
toolbox() { install_node node-0 "$tag" --set toolbox=true "$@" && kubectl rollout status deployment node-0-toolbox --timeout 5m; }

# The commands of the guide for a database alone. The dump lacks an ATX, and the registration for the next one.
scenario_restore-database() {
	local epoch
	kubectl exec node-0-postgres-0 -- pg_dump --format=custom >"$state/node-0.dump"
	epoch=$(sql "SELECT max(publish_epoch) + 1 FROM activation.atxs JOIN $farm USING (node_id)")
	pause=1 eventually "the identity has published and registered again" holds "EXISTS (
		SELECT FROM activation.challenges JOIN activation.registrations USING (node_id) JOIN $farm USING (node_id)
		WHERE publish_epoch > $epoch)"
	epoch=$(sql "SELECT max(publish_epoch) FROM activation.atxs JOIN $farm USING (node_id)")
	sql "ALTER DATABASE postgres CONNECTION LIMIT 0" >/dev/null
	sql "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename LIKE 'smeshery\_%'" >/dev/null
	kubectl exec -i node-0-postgres-0 -- pg_restore --clean --if-exists --single-transaction -d postgres <"$state/node-0.dump"
	sql "ALTER DATABASE postgres CONNECTION LIMIT -1" >/dev/null
	eventually "the identity publishes again" has ".epoch >= $epoch + 2 and .signing == \"active\""
	holds "count(*) = 3 FROM activation.atxs JOIN $farm USING (node_id)
		WHERE publish_epoch BETWEEN $epoch AND $epoch + 2" || fail "the restore has cost an ATX"
	recovers
}

# The commands of the guide. The volume of the keys is lost, and the dump lacks what was signed after it.
scenario_restore() {
	toolbox
	kubectl exec deploy/node-0-toolbox -- tar -C /data/node -c identities >"$state/keys.tar"
	kubectl exec node-0-postgres-0 -- pg_dump --format=custom >"$state/node-0.dump"
	eventually "a whole layer has passed" reached $(($(layer) + 2))
	install_node node-0 "$tag" --set stopped=true
	eventually "the services are gone" no_pods "$lasting, !smeshery.io/role, app.kubernetes.io/instance = node-0, app.kubernetes.io/component notin (postgres, nats, migrate)"
	kubectl delete pvc node-0-keys
	kubectl delete pvc -l app.kubernetes.io/instance=node-0,smeshery.io/keys=copy
	toolbox --set stopped=true
	kubectl exec -i node-0-postgres-0 -- pg_restore --clean --if-exists -d postgres <"$state/node-0.dump"
	kubectl exec -i deploy/node-0-toolbox -- tar -C /data/node -x <"$state/keys.tar"
	kubectl exec deploy/node-0-toolbox -- sh -c 'smeshery identity resume --all --yes --data-dir /data/node --config /config/config.json --database "$DATABASE"'
	install_node node-0 "$tag"
	eventually "the identity publishes again" has ".epoch > $(($(layer) / 4)) and .signing == \"active\""
	original=$({ grep -v node-0-keys <<<"$original" && files | grep node-0-keys; } | sort)
	recovers
}

# The first replica of activation gets an empty volume. The same keys must come back, and no new one may be created.
scenario_keys-volume() {
	local before
	keys() { kubectl exec deploy/node-0-toolbox -- sh -c 'sha256sum /data/node/identities/*.key'; }
	returned() { [[ $(keys) == "$before" ]]; }
	toolbox
	before=$(keys)
	kubectl delete deployment node-0-activation node-0-toolbox
	kubectl delete pvc node-0-keys
	toolbox
	eventually "the keys are back" returned
	install_node node-0 "$tag"
	original=$({ grep -v node-0-keys <<<"$original" && files | grep node-0-keys; } | sort)
	recovers
}

# logged POD TEXT [FLAG...]
logged() { [[ $(kubectl logs "$1" --all-containers "${@:3}" 2>/dev/null) == *"$2"* ]]; }

# It has node-3's data, and the certificates that the chart has generated.
scenario_post-service() {
	sed "s/:TAG$/:$tag/" deploy/kind/post-service.yaml | kubectl create -f -
	eventually "the post-service connects" logged node-3-node-0 "post-service connected"
	kubectl delete pod post-service
}

# Two new nodes sync. Their only peer is node-1, at a hostPort and at a NodePort of its Kubernetes node.
scenario_peers() {
	local address peer port
	address=$(kubectl get pod node-1-node-0 -o 'jsonpath={.status.hostIP}')
	peer=$(kubectl logs node-1-node-0 -c smeshery | sed -n 's,^peers .*/p2p/,,p' | sort -u)
	[[ -n $peer ]] || fail "expected the peer id of node-1 in its output"
	kubectl label namespace $HELM_NAMESPACE --overwrite pod-security.kubernetes.io/enforce=privileged
	install_node node-1 "$tag" --set p2p.hostPort=7513,p2p.service.type=NodePort,p2p.service.nodePort=30513
	for port in 7513 30513; do
		helm install via-$port deploy/helm/smeshery -f "$network/values.yaml" -f "$state/node-2.json" -f deploy/kind/values/all.yaml --set-string "image.tag=$tag" \
			--set "identities.initialize={none},single.resources.requests.cpu=5m,config.p2p.disable-dht=true,config.p2p.bootnodes={/ip4/$address/tcp/$port/p2p/$peer}" >/dev/null
	done
	for port in 7513 30513; do eventually "a node syncs through port $port" logged via-$port-node-0 "to=synced"; done
	helm uninstall via-{7513,30513}
	kubectl delete pvc data-via-{7513,30513}-node-0 --wait=false
	install_node node-1 "$tag"
	kubectl rollout status statefulset node-1-node --timeout 5m
	kubectl label namespace $HELM_NAMESPACE --overwrite pod-security.kubernetes.io/enforce=restricted
	recovers
}

# connects POD ADDRESS
connects() { kubectl exec "$1" -- smeshery node wait --timeout 3s "tcp://$2" &>/dev/null; }

scenario_isolation() {
	local address pod
	enforce_policies
	for address in node-0-api:9092 node-0-p2p-0:7513; do connects observer-0 $address || fail "$address is closed"; done
	for address in node-0-postgres:5432 node-0-nats:4222 node-0-consensus:9090; do
		connects node-0-gossip-0 $address || fail "$address is closed to its own node"
		! connects node-2-node-0 $address || fail "$address is open to another node"
	done
	! connects node-0-gossip-0 node-0-private-api:9093 || fail "the private API is open to other pods than the operator"
	for pod in node-0-post-worker-0 rack-storage; do
		connects $pod node-0-nats:4222 || fail "$pod cannot reach NATS"
		! connects $pod node-0-postgres:5432 || fail "$pod can reach Postgres"
		! connects $pod node-1-bootstrap-api:8080 || fail "$pod can connect to anything"
	done
	for address in node-1-{bootstrap-api:8080,poet-main:10010,certifier:8080,bootnode-0:7513}; do connects observer-0 "$address" || fail "$address is closed"; done
	! connects node-1-poet-main-0 node-1-bootstrap-api:8080 || fail "a PoET can open connections"
	! connects node-1-bootnode-0-0 node-1-node:9090 || fail "the bootnode can reach the inner ports of its release"
}
