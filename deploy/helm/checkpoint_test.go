//go:build helm

package helm

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const checkpoint = "the checkpoint"

func withCheckpoint(t *testing.T, values string) manifests {
	return render(t, "smeshery", fmt.Sprintf("--set networkServices.bootstrap.enabled=true,"+
		"networkServices.bootstrap.checkpoint.enabled=true,config.recovery.recovery-layer=9,"+
		"config.recovery.recovery-uri=http://a.example/checkpoint.json#sha256=%x,%s",
		sha256.Sum256([]byte(checkpoint)), values))
}

func TestChart_ReceivesOnlyThePinnedCheckpoint(t *testing.T) {
	m, dir := withCheckpoint(t, "mode=single"), t.TempDir()
	checkSettings(t, m)
	local := func(text any) string { return strings.ReplaceAll(text.(string), "/checkpoint/", dir+"/") }
	file := local(m.settings(t, "node").at("smeshery", "checkpoint-file"))
	script := local(m.pods()["node"].list("initContainers")[0]["command"].([]any)[2])
	container := exec.CommandContext(t.Context(), "sh", "-ec", script)
	out, err := container.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, container.Start())
	require.True(t, bufio.NewScanner(out).Scan(), "it says that it waits")
	upload := func(text string) error {
		cmd := exec.Command("sh", dir+"/receive")
		cmd.Stdin = strings.NewReader(text)
		return cmd.Run()
	}
	require.Error(t, upload(checkpoint[:5]))
	require.NoFileExists(t, file)
	require.NoError(t, upload(checkpoint))
	require.NoError(t, container.Wait())
	require.FileExists(t, file)
	require.NoError(t, exec.Command("sh", "-ec", script).Run(), "a later start")
}

func TestChart_PodsShareTheCheckpoint(t *testing.T) {
	for mode, together := range map[string]bool{"ReadWriteOnce": true, "ReadWriteMany": false} {
		m := withCheckpoint(t, "mode=split,networkServices.bootstrap.checkpoint.accessMode="+mode)
		require.Equal(t, []any{mode}, m["PersistentVolumeClaim/n-checkpoint"].at("spec", "accessModes"))
		require.Equal(t, together, m.pods()["bootstrap"]["topologySpreadConstraints"] == nil)
		for name, config := range map[string]string{"bootstrap": "bootstrap", "migrate": "state"} {
			pod := m.pods()[name]
			require.Equal(t, "checkpoint", pod.list("initContainers")[0]["name"])
			require.Contains(t, pod.list("containers")[0].list("volumeMounts"),
				object{"name": "checkpoint", "mountPath": "/checkpoint", "readOnly": true})
			require.Equal(t, together, pod.at("affinity", "podAffinity") != nil)
			require.NotEmpty(t, m.settings(t, config).at("smeshery", "checkpoint-file"))
		}
	}
}
