# The scenarios, for the script test.

# The API server accepts the chart with each file of values. Pod Security refuses only pods, and warns about their templates.
scenario_values() {
	local file
	kubectl label namespace default --overwrite pod-security.kubernetes.io/{enforce,warn}=restricted >/dev/null
	# A dry run does not create the namespace of keys, but needs it for the operator's role.
	kubectl create namespace default-values-keys --dry-run=client -o yaml | kubectl apply -f - >/dev/null
	for file in deploy/helm/testdata/*.yaml deploy/helm/smeshery/examples/{standalone,datacenter}.yaml; do
		# A dry run creates neither a class of priority nor an account for the pod of the test, and the Prometheus Operator is not installed.
		helm template values deploy/helm/smeshery --namespace default --kube-version 1.30.0 -f - -f "$file" \
			--set priorityClassName=system-cluster-critical,serviceAccount.create=false,serviceMonitor.enabled=false \
			<<<'{network: mainnet, coinbase: sm1qqqqqq80we5pmwztmqgpxu6xasapgn65r4xjczqxu39a2}' |
			kubectl apply --namespace= --dry-run=server --warnings-as-errors -f - >/dev/null || fail "the API server refuses $file"
	done
}

# labelled KUBERNETES_NODE COUNT: the probe has found that many OpenCL devices.
labelled() { [[ $(kubectl get nodes -l "pocl.smeshery.opencl.smeshery.io/devices=$2" -o name) == "node/$1" ]]; }

scenario_placement() {
	eventually "the probe finds PoCL" labelled $opencl_node 1
	eventually "the probe finds no device on the other Kubernetes node" labelled $control_plane 0
	! kubectl get pv -o 'jsonpath={.items[*].spec.nodeAffinity}' | grep "$opencl_node" >/dev/null || fail "the Kubernetes node with PoCL has a volume"
	uses_gpu_workers || fail "the storage worker computes labels itself"
	kubectl wait storageworker/rack --for condition=Ready --timeout 2m >/dev/null
	kubectl get storageworker rack -o json | jq -e ".status | .kubernetesNode == \"$control_plane\" and .available == \"2/2\" and .identities >= 2" >/dev/null ||
		fail "expected both identities on the disks of $control_plane"
	no_pods smeshery.io/role=gpu || fail "a GPU worker runs without work"
	pause=1 eventually "a k2pow worker starts for a gap" has_k2pow_worker
	pause=1 eventually "it is gone after the gap" no_pods smeshery.io/role=k2pow
}

has_k2pow_worker() { [[ $(kubectl get workerpool pocl -o 'jsonpath={.status.k2powWorkers}') == 1 ]]; }

# query EXPRESSION succeeds if Prometheus has a result. Like a user, it connects to the published port.
query() { curl -sf http://127.0.0.1:30090/api/v1/query --data-urlencode "query=$1" | jq -e '.data.result != []' >/dev/null; }

# The table has figures for each node.
measured() { testnet status --json | jq -e 'all(.memory > 0 and .cpu > 0)' >/dev/null; }

scenario_addresses() {
	local count
	count=$(testnet status --json | jq length)
	bin/smeshery node wait --timeout 1m http://127.0.0.1:30010/v1/info http://127.0.0.1:30088/login
	eventually "the API answers" curl -sfo /dev/null -d '{}' http://127.0.0.1:30070/v1/node/status
	eventually "Prometheus scrapes all pods of all nodes, and the bootnode" query "count(min by (network) (up) == 1) == $count + 1"
	eventually "Prometheus scrapes the five services of the network" query 'count(count by (network_service) (up{network_service!=""})) == 5'
	eventually "the certifier has signed certificates" query 'certifier_requests_total{status="200"} > 0'
	eventually "the services of the network are ready" helm test $founder >/dev/null
	eventually "the table has memory and CPU" measured
}

# Sets pods to one of each service and server; of those with standbys, the leader.
victims() {
	pods=$(
		sql "SELECT split_part(holder, '/', 1) FROM (TABLE consensus.lease UNION TABLE state.lease UNION TABLE gossip.lease) AS l
			JOIN (TABLE consensus.lease_holders UNION TABLE state.lease_holders UNION TABLE gossip.lease_holders) AS h USING (holder)
			WHERE released_at IS NULL AND expires_at > now()"
		kubectl get pods -l "$lasting, app.kubernetes.io/component in (activation, api-gateway, operator, post-worker, storage-workers, node, nats, postgres)" -o json |
			jq -r '.items | unique_by(.metadata.labels["app.kubernetes.io/component"])[].metadata.name'
	)
	(($(wc -w <<<"$pods") == 11))
}

scenario_kill() {
	local pods pod
	eventually "there are 11 pods to kill" victims
	for pod in $pods; do
		say "killing $pod"
		eventually "$pod is killed" signal "$pod" SIGKILL
		kubectl delete pod "$pod" --wait=false >/dev/null
	done
	recovers
}

scenario_reinstall() {
	local node
	helm uninstall "${nodes[@]}" >/dev/null
	eventually "all pods are gone" no_pods "$lasting"
	for node in "${nodes[@]}"; do install_node "$node" "$tag"; done
	recovers
}
