//go:build helm

package helm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_ValuesOfPodsReachEveryPod(t *testing.T) {
	m := render(t, "smeshery",
		installations["conventions"]+" --set pods.containerSecurityContext.readOnlyRootFilesystem=false")
	for name, pod := range m.pods() {
		worker := strings.HasSuffix(name, "-workers")
		require.Equal(t, []any{7}, pod.at("securityContext", "supplementalGroups"), name)
		require.NotNil(t, pod["dnsConfig"], name)
		require.Equal(t, !worker, strings.Contains(fmt.Sprint(pod["affinity"]), "noisy"), name)
		for _, c := range slices.Concat(pod.list("initContainers"), pod.list("containers")) {
			require.Equal(t, false, c.at("securityContext", "readOnlyRootFilesystem"), name)
			require.Contains(t, c.list("env"), object{"name": "TZ", "value": "UTC"}, name)
			require.Equal(t, !worker, strings.Contains(fmt.Sprint(c["env"]), "secretKeyRef"), name)
			require.Equal(t, !worker, c["envFrom"] != nil, name)
		}
	}
	for _, o := range slices.Concat(m.kind("Deployment"), m.kind("StatefulSet"), m.kind("Job")) {
		require.Equal(t, "a", o.at("metadata", "labels", "team"))
		require.Subset(t, o.at("spec", "template", "metadata", "labels"), object{"team": "a", "tier": "b"})
		require.Nil(t, o.at("spec", "selector", "matchLabels", "team"), "a selector cannot be changed")
	}
	require.Contains(t, fmt.Sprint(m["ValidatingAdmissionPolicy/smeshery.default.n.pods"]), `"team","tier"`)

	state := m.pods()["state"]
	require.Len(t, state.list("affinity", "podAntiAffinity", "preferredDuringSchedulingIgnoredDuringExecution"), 2)
	require.NotNil(t, m.pods()["activation"].at("affinity", "podAffinity"))
	spread := state.list("topologySpreadConstraints")[0]
	require.Equal(t, "zone", spread["topologyKey"])
	require.Equal(t, "state", spread.at("labelSelector", "matchLabels", component))
	require.Contains(t, state.list("containers")[0]["image"], "@sha256:aaaa")
	require.Contains(t, m.pods()["postgres"].list("containers")[0]["image"], "@sha256:bbbb")
	require.Equal(t, []any{"192.0.2.0/24"}, m["Service/n-api"].at("spec", "loadBalancerSourceRanges"))
}

func TestChart_NodeWithoutIdentities(t *testing.T) {
	for mode, name := range map[string]string{"single": "node", "split": "activation"} {
		m := render(t, "smeshery", installations["no-identities"]+" --set mode="+mode)
		checkSettings(t, m)
		require.Equal(t, false, m.settings(t, name).at("smeshing", "smeshing-start"))
		require.Equal(t, 0, m.settings(t, name).at("smeshery", "identities"))
	}
}

func TestChart_IngressesLeadToServices(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"]+" "+installations["conventions"]+
		" --set networkServices.bootstrap.ingress.host=b.example,networkServices.certifier.ingress.host=c.example"+
		",networkServices.bootstrap.service.type=ClusterIP")
	ports := make(map[any]any)
	for _, ingress := range m.kind("Ingress") {
		rule := ingress.list("spec", "rules")[0]
		require.Equal(t, []any{rule["host"]}, ingress.list("spec", "tls")[0]["hosts"])
		backend := rule.list("http", "paths")[0].at("backend", "service").(object)
		for _, p := range m["Service/"+backend["name"].(string)].list("spec", "ports") {
			if p["name"] == backend.at("port", "name") {
				ports[rule["host"]] = p["port"]
			}
		}
	}
	require.Equal(t, map[any]any{
		"api.example": 9070, "grpc.example": 9092, "poet.example": 10010, "b.example": 8080, "c.example": 8080,
	}, ports)
	require.Equal(t, 0, m.settings(t, "bootstrap").at("smeshery", "bootstrap-bandwidth"))
	require.Equal(t, 0, m.settings(t, "poet-main").at("smeshery", "poet-registrations"))
	require.Nil(t, m.settings(t, "poet-late").at("smeshery", "poet-registrations"))
}

func TestChart_PublicServicesKeepTheirLimitsBesideIngresses(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"]+" "+installations["conventions"]+
		" --set networkServices.bootstrap.ingress.host=b.example,networkServices.poets.service.type=NodePort")
	require.Nil(t, m.settings(t, "bootstrap").at("smeshery", "bootstrap-bandwidth"))
	require.Nil(t, m.settings(t, "poet-main").at("smeshery", "poet-registrations"))
}
