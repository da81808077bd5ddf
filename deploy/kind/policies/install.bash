# For the scenario isolation.

# enforce_policies adds kube-router to a cluster whose image lacks kind's network plugin, which enforces them itself.
enforce_policies() {
	local flags m
	! kubectl get --namespace kube-system daemonset kindnet &>/dev/null || return 0
	scripts/tools kube-router
	read -ra flags <<<"${DOCKER_BUILD_FLAGS:-}"
	tar -c --dereference -C deploy/kind/policies Dockerfile -C "$(dirname "$(type -P kube-router)")" kube-router |
		docker build --quiet "${flags[@]}" --build-arg BASE_IMAGE --tag kube-router:kind - >/dev/null
	load $control_plane,$opencl_node kube-router:kind
	kubectl apply --namespace kube-system -f - <deploy/kind/policies/kube-router.yaml >/dev/null
	for m in $control_plane $opencl_node; do eventually "$m enforces policies" has_firewall "$m"; done
}

has_firewall() { [[ $(docker exec "$1" iptables-nft-save 2>/dev/null) == *KUBE-POD-FW* ]]; }
