//go:build helm

package helm

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A quota refuses a pod if one container lacks a request or a limit that it counts.
func TestChart_QuotaAdmitsEveryContainer(t *testing.T) {
	for _, flags := range everything {
		flags += " --set resources.limits.cpu=4,resources.limits.memory=8Gi"
		for name, pod := range render(t, "smeshery", flags).pods() {
			for _, c := range pod.containers() {
				require.Subset(t, c.at("resources", "limits"), object{"cpu": 4, "memory": "8Gi"}, name)
				require.NotNil(t, c.at("resources", "requests", "cpu"), name)
				require.NotContains(t, []any{nil, "8Gi"}, c.at("resources", "requests", "memory"), name)
			}
		}
	}
}

func TestChart_PeersListenOnBothFamilies(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"])
	for _, name := range []string{"gossip", "bootnode-0"} {
		require.Equal(t, []any{"/ip4/0.0.0.0/tcp/7513", "/ip6/::/tcp/7513"}, m.settings(t, name).at("p2p", "listen"))
	}
	own := render(t, "smeshery", "--set config.p2p.listen={/ip6/::/tcp/7513}")
	require.Equal(t, []any{"/ip6/::/tcp/7513"}, own.settings(t, "node").at("p2p", "listen"))
}

// text returns all manifests as JSON.
func (m manifests) text(t *testing.T) string {
	raw, err := json.Marshal(m)
	require.NoError(t, err)
	return string(raw)
}

func TestChart_OtherListenersNameNoHost(t *testing.T) {
	listener := regexp.MustCompile(`(?:listener|listen|metrics|--admin)(?:=|\\":\\")([^"\\]+)`)
	found := listener.FindAllStringSubmatch(render(t, "smeshery", everything["split"]).text(t), -1)
	require.NotEmpty(t, found)
	for _, match := range found {
		require.Regexp(t, `^:\d+$`, match[1], match[0])
	}
}

// NO_PROXY=.svc,.cluster.local matches no short name.
func TestChart_AddressesAreQualifiedNamesOfServices(t *testing.T) {
	address := regexp.MustCompile(`(?:://|--api=)(own-[a-z0-9-]+)([a-z.]*):\d`)
	for domain, suffix := range map[string]string{"": ".farm.svc", "cluster.local": ".farm.svc.cluster.local"} {
		for _, flags := range everything {
			m := render(t, "smeshery", flags+" --set fullnameOverride=own,namespace=farm,clusterDomain="+domain)
			found := address.FindAllStringSubmatch(m.text(t), -1)
			require.NotEmpty(t, found)
			for _, match := range found {
				require.Equal(t, suffix, match[2], match[0])
				require.Equal(t, "farm", m["Service/"+match[1]].at("metadata", "namespace"), match[0])
			}
		}
	}
}

func TestChart_OverridesChangeEveryName(t *testing.T) {
	// The names that keep the release's name are "smeshery.farm.n" and "farm-n-keys".
	leftOver := regexp.MustCompile(`[^a-z0-9-](?:data-)?n-[a-z]+|[":.]default\b`)
	for _, flags := range everything {
		m := render(t, "smeshery", flags+" --set fullnameOverride=own,namespace=farm,crds.enabled=false")
		for _, worker := range m.kind("PodTemplate") { // it has the account "default"
			delete(worker.at("template", "spec").(object), "serviceAccountName")
		}
		for name, o := range m {
			if o["kind"] == "ValidatingAdmissionPolicy" { // it also permits the account "default"
				require.NotContains(t, fmt.Sprint(o), `"n-`, name)
			} else if o["kind"] != "Secret" {
				require.Empty(t, leftOver.FindAllString(manifests{"": o}.text(t), -1), name)
			}
		}
	}
	renamed := render(t, "smeshery", "--set nameOverride=mesh")["StatefulSet/n-mesh-node"]
	require.Equal(t, "mesh", renamed.at("spec", "selector", "matchLabels", "app.kubernetes.io/name"))
}

func TestChart_LongestNamesAreValid(t *testing.T) {
	const instance = "abcdefghijklmno"
	flags := fmt.Sprintf("%s --set networkServices.poets.instances.%[2]s.storage=1Gi"+
		",networkServices.bootnodes.instances.%[2]s.advertise=/dns4/a,namespace=a", everything["split"], instance)
	var prefixes []string
	longest := strings.Repeat("r", 52)
	for _, release := range []string{longest[:24], longest + "a", longest + "b"} {
		cmd := template("smeshery", flags)
		cmd.Args[slices.Index(cmd.Args, "n")] = release
		m := renderWith(t, cmd)
		for key, o := range m {
			kind, name, _ := strings.Cut(key, "/")
			switch kind {
			case "StatefulSet":
				require.LessOrEqual(t, len(name), 52, "%s: its pods have a label with 11 more characters", key)
			case "Service", "Job", "Namespace", "Pod":
				require.Regexp(t, `^[a-z][a-z0-9-]{0,62}$`, name)
			}
			if prefix, found := strings.CutSuffix(name, "-credentials"); found {
				require.Equal(t, release, o.at("metadata", "labels", "app.kubernetes.io/instance"))
				prefixes = append(prefixes, prefix)
			}
		}
	}
	require.Equal(t, longest[:24], prefixes[0], "a name of this length is not cut")
	require.NotEqual(t, prefixes[1], prefixes[2])
}
