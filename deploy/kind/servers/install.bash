# The external servers of `make e2e SUITE=kind-datacenter`.

# install_postgres installs the CloudNativePG of scripts/tools, and the chart's example for it.
install_postgres() {
	local image=cloudnative-pg:15 flags module release # it takes the tag for the version of Postgres
	read -ra flags <<<"${DOCKER_BUILD_FLAGS:-}"
	tar -c --dereference -C deploy/kind/servers Dockerfile -C "$PWD/.build/tools" cloudnative-pg |
		docker build --quiet "${flags[@]}" --build-arg BASE_IMAGE --tag $image - >/dev/null
	load $control_plane $image
	release=$(go version -m "$(realpath .build/tools/cloudnative-pg)" | awk '$1 == "mod" { print $2 "@" $3 }')
	module=$(cd / && go mod download -json "$release" | jq -r .Dir)
	sed -E "s,ghcr.io/cloudnative-pg/cloudnative-pg:.*,$image,; /imagePullPolicy: Always/d" "$module/releases/cnpg-${release#*@v}.yaml" |
		kubectl apply --namespace cnpg-system --server-side -f - >/dev/null
	kubectl rollout status --namespace cnpg-system deployment/cnpg-controller-manager --timeout 5m
	eventually "CloudNativePG accepts the example" create_database $image
	kubectl wait cluster/db --for 'jsonpath={.status.readyInstances}=3' --timeout 10m
}

create_database() {
	kubectl patch --local -f - -o json --type merge -p "spec: {imageName: '$1', resources: {requests: {cpu: 80m}}}" \
		<deploy/helm/smeshery/examples/cloudnative-pg.yaml | kubectl apply -f -
}

install_nats() {
	bin/smeshery config generate nats-accounts "$state/nats-keys" | kubectl create configmap nats-accounts --from-file=accounts.conf=/dev/stdin
	docker cp "$state/nats-keys" $control_plane:/root
	kubectl create secret generic nats-keys --from-file=/root/nats-keys
	sed "s/:TAG$/:$tag/" deploy/kind/servers/nats.yaml | kubectl apply -f -
}
