//go:build helm

package helm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"
)

// settings returns the configuration file of a component.
func (m manifests) settings(t *testing.T, name string) object {
	var o object
	// Unlike encoding/json, this gives nested maps the type of the outer one.
	require.NoError(t, yaml.Unmarshal([]byte(m.configMap(name).at("data", "config.json").(string)), &o))
	return o
}

var networkServices = []string{"bootnode-0", "bootnode-1", "certifier", "poet-late", "poet-main"}

// They face the internet, and the node's database and bus are not theirs.
func TestChart_NetworkServicesHaveOnlyTheirOwnKeys(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"])
	excluded := m["NetworkPolicy/n-internal"].list("spec", "ingress")[0].list("from")[0].
		list("podSelector", "matchExpressions")[0]
	require.Equal(t, "NotIn", excluded["operator"])
	for _, name := range networkServices {
		pod, policy := m.pods()[name], m["NetworkPolicy/n-"+name]
		keys := slices.Collect(maps.Values(secretFiles(pod)))
		for _, e := range pod.list("containers")[0].list("env") {
			keys = append(keys, e.at("valueFrom", "secretKeyRef", "key").(string))
		}
		require.Equal(t, []string{name + ".key"}, keys)
		require.Contains(t, excluded["values"], name)
		dials := strings.HasPrefix(name, "bootnode")
		require.Equal(t, !dials, slices.Contains(policy.at("spec", "policyTypes").([]any), "Egress"), name)
		require.Empty(t, policy.list("spec", "egress"))
	}
	require.Contains(t, m["NetworkPolicy/n-egress"].list("spec", "podSelector", "matchExpressions")[0]["values"],
		"bootstrap")
}

func TestChart_NetworkServicesAreProbedAndScraped(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"])
	var scraped []any
	for _, s := range m.kind("Service") {
		if name := s.at("metadata", "labels", "smeshery.io/network-service"); name != nil {
			scraped = append(scraped, name)
			require.Equal(t, []object{{"name": "metrics", "port": 9090}}, s.list("spec", "ports"))
			container := m.pods()[name.(string)].list("containers")[0]
			require.Equal(t, "/readyz", container.at("readinessProbe", "httpGet", "path"))
			require.Equal(t, "/healthz", container.at("livenessProbe", "httpGet", "path"))
			require.Contains(t, m.pods()["test"].list("containers")[0]["args"],
				fmt.Sprintf("http://%s.default.svc:9090/readyz", s.at("metadata", "name")))
		}
	}
	require.ElementsMatch(t, append([]string{"bootstrap"}, networkServices...), scraped)
}

func TestChart_NetworkServicesHaveTheirOwnValues(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"])
	require.Equal(t, "LoadBalancer", m["Service/n-bootnode-0"].at("spec", "type"))
	require.Equal(t, "192.0.2.7", m["Service/n-bootnode-0"].at("metadata", "annotations", "address"))
	require.Empty(t, m["Service/n-bootnode-1"].at("metadata", "annotations"))
	require.Equal(t, 31514, m["Service/n-bootnode-1"].list("spec", "ports")[0]["nodePort"])
	require.Equal(t, "fast", m.pods()["poet-late"].at("nodeSelector", "cores"))
	require.Empty(t, m.pods()["bootnode-0"]["nodeSelector"])
	require.Equal(t, []object{{"address": "http://n-poet-main.default.svc:10010"}},
		m.settings(t, "activation").list("main", "poet-servers"), "the other PoET has another phase")
}

// A restore of one node must not cost the whole network a round.
func TestChart_StoppedNodeLeavesNetworkServices(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"]+" --set stopped=true")
	require.Equal(t, 0, m["Deployment/n-bootstrap"].at("spec", "replicas"))
	require.Equal(t, 1, m["StatefulSet/n-poet-main"].at("spec", "replicas"))
	require.Equal(t, 1, m["StatefulSet/n-bootnode-0"].at("spec", "replicas"))
}

func TestChart_MigrationRestoresTheCheckpoint(t *testing.T) {
	const recovery = " --set config.recovery.recovery-uri=https://a.example/7,config.recovery.recovery-layer=9"
	for flags, restores := range map[string]bool{"": false, recovery: true} {
		m := render(t, "smeshery", installations["split"]+flags)
		args := m.pods()["migrate"].list("containers")[0]["args"].([]any)
		closed := m["NetworkPolicy/n-egress"].list("spec", "podSelector", "matchExpressions")[0]["values"].([]any)
		require.Equal(t, restores, slices.Contains(args, "--config=/config/config.json"))
		require.Equal(t, !restores, slices.Contains(closed, "migrate"))
	}
}

func TestChart_OnlyTheBootstrapServerHasItsKey(t *testing.T) {
	for mode, server := range map[string]string{"single": "node", "split": "bootstrap"} {
		m := render(t, "smeshery",
			installations["network-services"]+" --set networkServices.bootstrap.signed=true,mode="+mode)
		require.Equal(t, "/secrets/bootstrap.key", m.settings(t, server).at("smeshery", "bootstrap-key-file"))
		for name, pod := range m.pods() {
			require.Equal(t, name == server, secretFiles(pod)["bootstrap.key"] != "", name)
		}
	}
}

func TestChart_UpgradeRestartsOneOfEachKind(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"])
	for kind, names := range map[string][]any{
		"poets": {"poet-late", "poet-main"}, "bootnodes": {"bootnode-0", "bootnode-1"},
	} {
		require.Equal(t, object{"type": "RollingUpdate", "rollingUpdate": object{"partition": 0}},
			m[fmt.Sprint("StatefulSet/n-", names[0])].at("spec", "updateStrategy"))
		require.Equal(t, object{"type": "OnDelete", "rollingUpdate": nil},
			m[fmt.Sprint("StatefulSet/n-", names[1])].at("spec", "updateStrategy"))
		require.Equal(t, names,
			m["PodDisruptionBudget/n-"+kind].list("spec", "selector", "matchExpressions")[0]["values"])
	}
}
