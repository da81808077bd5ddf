# The scenario upgrade, for the script test. It begins with the nodes that the script up has installed with FROM_RELEASE.

tag_of() { helm get values "$1" -o json | jq -r .image.tag; }
migrations() { sql "SELECT count(*) FROM ($(sql "SELECT string_agg('TABLE ' || schemaname || '.schema_version', ' UNION ALL ') FROM pg_tables WHERE tablename = 'schema_version'")) AS applied"; }

# The chart's servers are not replaced.
replaced() {
	kubectl get pods -l "$lasting, app.kubernetes.io/component notin (postgres, nats)" -o json |
		jq -e "all(.items[]; .spec.containers[0].image | endswith(\":$1\"))" >/dev/null
}

# Leader and standby are on different Kubernetes nodes.
separated() {
	kubectl get pods -l app.kubernetes.io/component=consensus -o json |
		jq -e '[.items[] | select(.metadata.deletionTimestamp == null).spec.nodeName] | unique | length > 1' >/dev/null || fail "all replicas of consensus are on one Kubernetes node"
}

# proved_after TIME: the history has a later proof of the identity $id.
proved_after() { holds "EXISTS (SELECT FROM activation.proof_costs WHERE node_id = '\\x$id' AND NOT rehearsal AND ended_at > '$1')"; }

# proved_by VERSION... expects these releases in the newest proofs of that identity. A version passes through a bus
# message, a column and smeshery.v1.
proved_by() {
	local versions
	versions=$(kubectl exec deploy/node-0-api-gateway -c smeshery -- smeshery identity info "$id" --json --data-dir /data/node |
		jq -r '.proofs[].version' | uniq | xargs)
	[[ "$versions " == "$* "* ]] || { say "the newest proofs are by $versions; waiting for $*" && false; }
}

# await_proof waits for a proof by the pods of the last await_release.
await_proof() { eventually "node-0 records a proof" proved_after "$replaced_at"; }

# await_release TAG waits until the nodes run only images with that tag.
await_release() {
	eventually "all pods are replaced" replaced "$1"
	replaced_at=$(sql 'SELECT now()')
	separated
	eventually "all pods are ready" ready
}

# As docs/operations/upgrading.md says.
upgrade() {
	local node
	apply_crds .
	for node in "${nodes[@]}"; do install_node "$node" "$tag"; done
	await_release "$tag"
}

# Prints the layers from $first on in which no identity of node-0 has a reward.
missed_layers() {
	sql "SELECT string_agg(layer::text, ', ' ORDER BY layer) FROM (
		SELECT generate_series($first, max(layer)) AS layer FROM state.rewards
		EXCEPT SELECT layer FROM state.rewards WHERE node_id IN (SELECT node_id FROM activation.steps)) AS missed"
}

rolling_upgrade() {
	local node
	say "upgrading from $version to the working tree"
	upgrade
	await_rewards
	await_proof

	say "going back to $version, on the newer schema"
	for node in "${nodes[@]}"; do helm rollback "$node" >/dev/null; done
	await_release "$old"
	await_rewards
	await_proof

	say "upgrading again"
	upgrade
	recovers
	eventually "the history of proofs shows both releases twice" proved_by "$new" "v$version" "$new" "v$version"
}

scenario_upgrade() {
	local old version applied missed id new replaced_at
	old=$(tag_of node-0)
	version=$(scripts/last-release version)
	new=$(bin/smeshery version | awk 'NR == 1 { print $2 }')
	applied=$(migrations)
	id=$(kubectl get identity farm-0 -o 'jsonpath={.status.id}')
	[[ $old != "$tag" ]] || fail "node-0 does not run the last release; use make e2e SUITE=kind-upgrade, which installs it"
	[[ $version != 0.0.0 ]] || say "nothing is released yet, so HEAD stands in for the last release"

	rolling_upgrade
	say "$(($(migrations) - applied)) migrations were applied"

	missed=$(missed_layers)
	[[ $missed ]] || return 0
	kubectl exec deploy/node-0-api-gateway -c smeshery -- smeshery identity info "$id" --data-dir /data/node # for the cause
	[[ ${BUSY_MACHINE:-} ]] || fail "node-0 has missed the layers $missed; on a machine that is not idle, set BUSY_MACHINE=1"
	say "node-0 has missed the layers $missed, which BUSY_MACHINE permits"
}
