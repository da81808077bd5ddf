//go:build helm

package helm

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_Snapshot(t *testing.T) {
	const url = "https://snapshots.example/history.db.zst?a=1,2"
	isImport := func(c object) bool { return c["name"] == "snapshot" }
	for mode, name := range map[string]string{"single": "node", "split": "migrate"} {
		flags := installations["snapshot"] + " --set mode=" + mode
		without := render(t, "smeshery", flags+" --set snapshot.url=")
		require.False(t, slices.ContainsFunc(without.pods()[name].list("initContainers"), isImport))

		m := render(t, "smeshery", flags)
		pod := m.pods()[name]
		i := slices.IndexFunc(pod.list("initContainers"), isImport)
		require.GreaterOrEqual(t, i, 0, mode)
		container := pod.list("initContainers")[i]
		require.Subset(t, container["args"], []any{url, "--if-empty"}, "each restart and upgrade runs it again")
		hash := strings.Repeat("a", 64)
		pinned := render(t, "smeshery", flags+" --set snapshot.sha256="+hash).pods()[name]
		require.Contains(t, pinned.list("initContainers")[i]["args"], "--sha256="+hash)
		volumes := make(map[any]object)
		for _, v := range pod.list("volumes") {
			volumes[v["name"]] = v
		}
		for _, mount := range container.list("volumeMounts") {
			require.True(t, volumes[mount["name"]] != nil || mount["name"] == "data" && mode == "single", mount)
		}
		config := m["ConfigMap/"+volumes["config"].at("configMap", "name").(string)]
		requireReachesDatabase(t, container["args"].([]any), config)
		if mode == "split" {
			require.Equal(t, "256Gi",
				volumes["work"].at("ephemeral", "volumeClaimTemplate", "spec", "resources", "requests", "storage"))
			closed := func(m manifests) any {
				return m["NetworkPolicy/n-egress"].list("spec", "podSelector", "matchExpressions")[0]["values"]
			}
			require.NotContains(t, closed(m), "migrate")
			require.Contains(t, closed(without), "migrate")
		}
	}
	out, err := template("smeshery", "--set snapshot.url=/state.sql").CombinedOutput()
	require.Error(t, err, "%s", out)
}

// requireReachesDatabase requires that the program accepts the arguments and the configuration of an import.
func requireReachesDatabase(t *testing.T, args []any, configMap object) {
	dir := t.TempDir()
	mountConfig(t, configMap, dir, strings.NewReplacer())
	cmd := exec.Command("../../bin/smeshery")
	for _, arg := range args {
		cmd.Args = append(cmd.Args, strings.Replace(arg.(string), "=/config/", "="+dir+"/", 1))
	}
	cmd.Args = append(cmd.Args, "--database=postgres://127.0.0.1:1/none")
	out, _ := cmd.CombinedOutput() // it fails
	require.Contains(t, string(out), "connection refused")
}
