# The scenarios import and checkpoint, for the script test.

# Prints the owner, the mode, the inode and the times of the old data.
old_files() { docker exec $control_plane find /var/old/post -printf '%p %U:%G %m %i %T@ %C@\n' | sort; }

# A data directory of go-spacemesh moves into a node of its own network. That network has no peers any more, so the
# identity can go no further than to wait for the sync. GO_SPACEMESH_CASE has its config.json, and an archive of it.
scenario_import() (
	HELM_NAMESPACE=moved
	local source=${GO_SPACEMESH_CASE:-testdata/go-spacemesh} old=$state/go-spacemesh before identity ticket
	rm -rf "$old" && mkdir "$old"
	tar -x --no-same-owner -f "$source"/*.tar.* -C "$old"
	docker exec $control_plane sh -c 'rm -rf /var/old && mkdir /var/old'
	tar -c --numeric-owner -C "$old" post | docker exec -i $control_plane tar -x --numeric-owner -C /var/old
	before=$(old_files)

	# The files may belong to root.
	kubectl create namespace moved >/dev/null
	kubectl label namespace moved pod-security.kubernetes.io/enforce=baseline >/dev/null
	jq '{network: .preset, coinbase: (.genesis.accounts | keys[0]), config: {genesis, main, post, bootstrap}}' "$source/config.json" |
		helm install moved deploy/helm/smeshery -f - -f deploy/kind/values/all.yaml -f deploy/kind/values/moved.yaml --set-string "image.tag=$tag" >/dev/null

	bin/smeshery identity pack "$old" --config "$source/config.json" --namespace moved --release moved --name old \
		--kubernetes-node $control_plane --disk d1=/var/old --out "$state/moved.json"
	jq '(.items[] | select(.kind == "StorageWorker")).spec.resources = {requests: {cpu: "5m"}}' "$state/moved.json" |
		kubectl create --namespace= -f - >/dev/null
	identity=$(jq -r '.items[] | select(.kind == "Identity").metadata.name' "$state/moved.json")
	pause=2 eventually "the node asks for a confirmation" has .ticket
	ticket=$(kubectl get identity "$identity" -o 'jsonpath={.status.ticket}')
	kubectl annotate --namespace moved-moved-keys secrets -l smeshery.io/import=old "smeshery.io/moved-to=$ticket" >/dev/null
	pause=2 eventually "the identity has its records and its data" has '.signing == "listening (imported)" and .initialized == "100%" and .disk == "old:d1"'
	diff <(echo "$before") <(old_files) || fail "the old data has changed"

	kubectl delete identity "$identity" --timeout 2m >/dev/null
	helm uninstall moved >/dev/null
	kubectl delete --namespace= --ignore-not-found --wait=false -f - <"$state/moved.json" >/dev/null
	kubectl delete namespace moved moved-moved-keys --wait=false >/dev/null
)

upload() { kubectl exec -i "$(kubectl get pods -o name -l smeshery.io/checkpoint=again </dev/null | head -1)" -c checkpoint -- sh /checkpoint/receive; }
awaits_upload() { kubectl get pods -l smeshery.io/checkpoint=again -o json | jq -e '[.items[].status.initContainerStatuses[]? | select(.name == "checkpoint").state.running] | any' >/dev/null; }
all_ready() { kubectl wait pods -l '!job-name' --for condition=Ready --timeout 0 &>/dev/null; }

# The network of that directory is restarted by a release that serves its checkpoint to itself and to its bootnode.
scenario_checkpoint() (
	HELM_NAMESPACE=again
	local source=${GO_SPACEMESH_CASE:-testdata/go-spacemesh} old=$state/stopped new=$state/stopped/again
	rm -rf "$old" && mkdir "$old"
	tar -x --no-same-owner -f "$source"/*.tar.* -C "$old"
	bin/smeshery network create --yes --name again --out "$new" --release again --restart-time 30m \
		--from-checkpoint "$old/state.sql" --config "$source/config.json" >/dev/null
	kubectl create namespace again >/dev/null
	kubectl label namespace again pod-security.kubernetes.io/enforce=restricted >/dev/null
	secret again-keys "$new"/keys/*
	helm install again deploy/helm/smeshery -f "$new/values.yaml" -f "$new/values-services.yaml" -f deploy/kind/values/all.yaml \
		-f deploy/kind/values/moved.yaml --set operator.enabled=false --set-string "image.tag=$tag" >/dev/null

	pause=2 eventually "a pod waits for the checkpoint" awaits_upload
	! head -c 1000 "$new/checkpoint.json" | upload &>/dev/null || fail "a part of the checkpoint was accepted"
	upload <"$new/checkpoint.json"
	eventually "the node and its bootnode have the checkpoint" all_ready
	diff <(jq '.data.accounts | length' "$new/checkpoint.json") \
		<(kubectl exec again-postgres-0 -- psql -Atc 'SELECT count(DISTINCT address) FROM state.accounts') || fail "accounts are missing"

	helm uninstall again >/dev/null
	kubectl delete namespace again --wait=false >/dev/null
)
