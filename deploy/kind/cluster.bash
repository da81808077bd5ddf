# What the scripts of this directory share. They run in the repository's root.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

cluster=smeshery
control_plane=$cluster-control-plane
opencl_node=$cluster-worker
state=$PWD/.build/kind
network=$state/network
# The release that also runs the services of the network.
founder=node-1
tree=.
# The user's own clusters are never touched.
export KUBECONFIG=$state/kubeconfig HELM_NAMESPACE=smeshery PATH=$PATH:$PWD/.build/tools

say() { printf 'kind: %(%T)T %s\n' -1 "$*"; }
fail() { say "$*" >&2 && exit 1; }
exists() { docker container inspect $control_plane &>/dev/null; }

# The kubectl of the cluster's Kubernetes node has the right version.
kubectl() { docker exec -i $control_plane kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace $HELM_NAMESPACE "$@"; }
testnet() { kubectl exec observer-0 -- smeshery testnet "$@" --data-dir /data </dev/null; }

images=(smeshery{,-operator,-full,-opencl})

# secret NAME FILE... creates or replaces a Secret with these files.
secret() {
	local file
	for file in "${@:2}"; do jq -n --arg name "${file##*/}" --rawfile text "$file" '{($name): ($text | @base64)}'; done |
		jq -s --arg name "$1" '{apiVersion: "v1", kind: "Secret", metadata: {name: $name}, data: add}' | kubectl apply -f - >/dev/null
}

# load KUBERNETES_NODE IMAGE... copies images from Docker.
load() { kind load docker-image --quiet --name $cluster --nodes "$@"; }

# retag KUBERNETES_NODE IMAGE TAG NEW gives a loaded image another tag.
retag() { docker exec "$1" ctr --namespace k8s.io images tag --force "docker.io/library/$2:"{"$3","$4"} >/dev/null; }

# load_images TREE builds and loads the images of the programs in a source tree, and prints their tag.
load_images() {
	local tag inputs=("$1"/.build/images/*/*/usr/local/bin/* "$1"/deploy/images/{build,rootfs} "$1/Dockerfile")
	tag=$(cat "${inputs[@]}" | sha256sum | cut -c-12)
	{
		PREBUILT=true REGISTRY='' TAG=$tag OPENCL_DRIVERS='' "$1/deploy/images/build" "${images[@]}"
		PREBUILT=true REGISTRY='' TAG=$tag-pocl OPENCL_DRIVERS=pocl-opencl-icd "$1/deploy/images/build" smeshery-opencl
		say "loading images"
		load $control_plane "${images[@]/%/:$tag}"
		# A real Kubernetes node's runtime adds its driver to the workers' image. Here one Kubernetes node has another image by that name.
		load $opencl_node "smeshery:$tag" "smeshery-opencl:$tag-pocl"
		retag $opencl_node smeshery-opencl "$tag-pocl" "$tag"
	} >&2
	echo "$tag"
}

# apply_crds TREE: Helm does not upgrade them.
apply_crds() { cat "$1"/deploy/helm/smeshery/crds/* | kubectl apply -f - >/dev/null; }

# prepare_cluster creates the cluster unless it exists, loads the images of the working tree, and sets tag.
prepare_cluster() {
	local m
	docker info >/dev/null || fail "Docker is required, and this user must be allowed to use it"
	if ! exists; then
		rm -rf "$state"
		kind create cluster --name $cluster --config deploy/kind/cluster.yaml --wait 5m ${KIND_NODE_IMAGE:+--image "$KIND_NODE_IMAGE"}
		# Until kube-proxy knows a Service, its packets would leave the cluster, and a gateway may accept them.
		for m in $control_plane $opencl_node; do docker exec "$m" iptables -t mangle -A POSTROUTING -d 10.96.0.0/16 -j DROP; done
	fi
	[[ -e $KUBECONFIG ]] || fail "the cluster $cluster exists, but not its files in $state; delete it with make kind-down"
	# For the user and for the tutorial. The kubectl of a Kubernetes node is linked statically, so it runs here, too.
	mkdir -p .build/tools
	type -P kubectl >/dev/null || docker cp -L $control_plane:/usr/bin/kubectl .build/tools/kubectl
	tag=$(load_images .)
	kubectl apply -f - >/dev/null <<-END
		{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "$HELM_NAMESPACE", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
	END
	apply_crds .
}

# install_node NODE TAG [FLAG...] installs or upgrades a release, with the chart and the values of $tree.
install_node() {
	local file files=(-f "$network/values.yaml")
	[[ $1 != "$founder" ]] || files+=(-f "$network/values-services.yaml")
	for file in "$state/$1.json" "$tree"/deploy/kind/values/{all,"$1"}.yaml; do [[ ! -e $file ]] || files+=(-f "$file"); done
	helm upgrade --install "$1" "$tree/deploy/helm/smeshery" "${files[@]}" --set-string "image.tag=$2" "${@:3}" >/dev/null
}

# eventually WHAT COMMAND... repeats a command until it succeeds, for at most ten minutes.
eventually() {
	local deadline=$((SECONDS + 600))
	until "${@:2}"; do
		((SECONDS < deadline)) || fail "timeout: expected that $1; see make kind-status"
		sleep "${pause:-5}"
	done
}

# Sets before to the status, once every node has applied a layer after this one. Rewards after that
# are for proposals that were signed after the call.
caught_up() {
	before=$(testnet status --json 2>/dev/null) || return
	jq -e 'all(.state == "running" and .balance > 0)' <<<"$before" >/dev/null || return
	: "${layer:=$(jq 'map(.layer) | max' <<<"$before")}"
	jq -e "all(.applied > $layer)" <<<"$before" >/dev/null
}

rewarded() {
	testnet status --json | jq -e --argjson before "$before" '[., $before] | transpose | all(.[0].synced and .[0].balance > .[1].balance)' >/dev/null &&
		agree
}

# Prints only differences.
agree() {
	local comparison
	comparison=$(testnet compare 2>&1) || { say "the nodes do not agree yet: $comparison" && false; }
}

# shown COMMAND runs it, and then prints the table if that has changed, so that the last table shows what was awaited.
shown() {
	local table code=0
	"$@" || code=$?
	if table=$(testnet status 2>/dev/null) && [[ $table != "${last_table:-}" ]]; then
		[[ ! -t 1 || -z ${last_table:-} ]] || printf '\e[%dA\e[J' "$(wc -l <<<"$last_table")"
		echo "$table"
		last_table=$table
	fi
	return $code
}

# await_rewards [shown] waits until every node earns a new reward, and all agree on every layer.
# The proposals of these rewards are signed after the layer $since, by default after the current layer.
await_rewards() {
	local before layer=${since:-}
	eventually "all nodes apply new layers" "$@" caught_up
	eventually "all nodes earn rewards and agree" "$@" rewarded
}

# has FILTER tests the status of the Identity $identity, by default farm-0, with jq, and prints its row when that has changed.
has() {
	local row
	row=$(kubectl get identity "${identity:-farm-0}" --no-headers 2>/dev/null) || return
	[[ $row == "${last_row:-}" ]] || say "$row"
	last_row=$row
	kubectl get identity "${identity:-farm-0}" -o json | jq -e ".status | $1" >/dev/null
}

# With this flag, a storage worker computes no labels itself.
uses_gpu_workers() { [[ $(kubectl get pod rack-storage -o 'jsonpath={.spec.containers[0].args}') == *--gpu-workers=* ]]; }

no_pods() { kubectl get pods -l "$1" -o json | jq -e '.items == []' >/dev/null; }

# signal POD SIGNAL sends it to the pod's program, which Kubernetes cannot.
signal() {
	local at
	at=$(kubectl get pod "$1" -o 'jsonpath={.spec.nodeName} {.status.containerStatuses[0].containerID}') &&
		docker exec "${at% *}" ctr --namespace k8s.io tasks kill --signal "$2" "${at##*/}"
}
