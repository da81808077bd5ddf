# The scenario tutorial, for the script test.

# Runs the commands of docs/tutorials/farm.md as they are printed. The page itself must select the cluster and the namespace.
scenario_tutorial() {
	HELM_NAMESPACE=moved pause=2 eventually "the node of the scenario import has left its room" no_pods app.kubernetes.io/name=smeshery
	env -u HELM_NAMESPACE KUBECONFIG=/dev/null go test -C test -count=1 -timeout 30m -v -run '^TestFollow$' ./e2e/tutorials -page farm
}
