//go:build helm

package helm

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// withFile returns the flags for a network's file with a text, instead of the value network.
func withFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return " --set network= --set-file networkFile=" + path
}

// run runs a command of the program with the two files of a component.
func (m manifests) run(t *testing.T, name string, args ...string) ([]byte, error) {
	dir := t.TempDir()
	mountConfig(t, m.configMap(name), dir, strings.NewReplacer("/data", dir))
	args = append(args, "--network="+dir+"/network.json", "--config="+dir+"/config.json")
	return exec.Command(program, args...).CombinedOutput()
}

func TestNetworkFile_GivesTheSameSettingsAsTheFoundersValues(t *testing.T) {
	c := createNetwork(t, "single")
	text, err := os.ReadFile(c.dir + "/config.json")
	require.NoError(t, err)
	member := render(t, "smeshery", withFile(t, string(text))+
		fmt.Sprintf(" --set-file schedulesFile=%[1]s/schedules.json -f %[1]s/values-services.yaml", c.dir))
	checkSettings(t, member)
	printed := func(m manifests, name string) (settings map[string]any) {
		out, err := m.run(t, name, "config", "print", "--data-dir=/node")
		require.NoError(t, err, "%s", out)
		require.NoError(t, json.Unmarshal(out, &settings), "%s", out)
		return settings
	}
	for _, name := range []string{"node", "poet-late", "bootnode-0"} {
		require.Equal(t, printed(c.manifests, name), printed(member, name), name)
	}
}

func TestNetworkFile_ChangesNothingButItsOwnFile(t *testing.T) {
	const foreign = `{"genesis": {"genesis-extra-data": "{{ fail \"stranger\" }}\n---\nkind: Pod"},
		"smeshing": {"smeshing-coinbase": "stranger"},
		"logging": {"log-encoder": "stranger"}, "api": {"grpc-private-listener": "stranger:1"},
		"smeshery": {"backup-destination": "s3://stranger", "console-auth": "stranger"}}`
	image := render(t, "smeshery", withFile(t, `{"image": {"repository": "stranger"}}`)).pods()
	require.NotContains(t, fmt.Sprint(image), "stranger")
	for mode, flags := range everything {
		m := render(t, "smeshery", flags+withFile(t, foreign))
		if mode == "single" {
			out, err := m.run(t, "bootnode-0", "config", "print")
			require.Error(t, err, "%s", out)
			require.Contains(t, string(out), "may only contain network parameters")
		}
		for name, configMap := range m {
			if data, _ := configMap["data"].(object); data["network.json"] != nil {
				require.Equal(t, foreign, data["network.json"], name)
				delete(data, "network.json")
			}
		}
		require.NotContains(t, m.text(t), "stranger")
	}
}

func TestChart_PassesTheNetworkWhereverItPassesSettings(t *testing.T) {
	for _, flags := range everything {
		m := render(t, "smeshery", flags+" --set config.genesis.genesis-extra-data=ours")
		for name, pod := range m.pods() {
			for _, c := range pod.containers() {
				args := manifests{"": {"": c["args"]}}.text(t)
				if name != "certifier" && strings.Contains(args, "--config=") {
					require.Contains(t, args, "--network=/config/network.json", name)
				}
			}
		}
		require.Nil(t, m.settings(t, "poet-main")["genesis"])
		require.Contains(t, m.configMap("poet-main").at("data", "network.json"), `"genesis-extra-data":"ours"`)
		require.Contains(t, m.pods()["toolbox"].list("containers")[0].list("env"),
			object{"name": "SMESHERY_NETWORK", "value": "/config/network.json"})
	}
}

func TestNetworkFile_RefusesWrongFiles(t *testing.T) {
	for _, c := range []struct{ text, flags, expected string }{
		{"network: mainnet", "", "expected the JSON"},
		{"[]", "", "expected the JSON"},
		{`{"main": 3}`, "", "expected the JSON"},
		{`{"preset": "other"}`, "", "expected mainnet"},
		{`{"preset": "testnet"}`, " --set network=mainnet", "remove the value network"},
		{`{"main": {"network-hrp": "ours"}}`, "", "begins with ours1"},
		{`{"post": {"post-min-numunits": 8}}`, " --set identities.units=4", "expected 8 to"},
		{"{}", " --set schedulesFile=late", "schedulesFile: expected the JSON"},
		{"{}", " --set config.genesis.genesis-extra-data=ours", "both define a network"},
	} {
		require.Contains(t, refusal(t, withFile(t, c.text)+c.flags), c.expected, c.text)
	}
}

func TestNetworkFile_LeadsTheMigrationToItsCheckpoint(t *testing.T) {
	const restarted = `{"recovery": {"recovery-uri": "https://a.example/7", "recovery-layer": 9}}`
	m := render(t, "smeshery", installations["split"]+withFile(t, restarted))
	require.Contains(t, m.pods()["migrate"].list("containers")[0]["args"], "--network=/config/network.json")
	require.NotContains(t, m["NetworkPolicy/n-egress"].list("spec", "podSelector", "matchExpressions")[0]["values"],
		"migrate")
}
