//go:build unix

package main

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bundle"
)

// fakeKubectl records its arguments, and replies from the files in the working directory.
const fakeKubectl = `#!/bin/sh
echo "$*" >>calls
case " $* " in
*" get pods "*) cat pods.json ;;
*" whoami "*) printf ada ;;
*" exec "*) . ./exec ;;
*) echo "failed to reach postgres://ada:hunter2@db" ;;
esac
`

// gatewayPod returns a pod as JSON. The state of its container is running or waiting.
func gatewayPod(name, release, state, ready string) string {
	return fmt.Sprintf(`{
		"metadata": {"name": %q, "namespace": "farm", "labels": {"app.kubernetes.io/instance": %q}},
		"spec": {"containers": [{"name": "smeshery"}]},
		"status": {
			"containerStatuses": [
				{"name": "sidecar", "state": {"running": {}}},
				{"name": "smeshery", "restartCount": 1, "state": {%q: {}}}
			],
			"conditions": [{"type": "Ready", "status": %q}]
		}}`, name, release, state, ready)
}

// cluster installs a kubectl that lists pods, and runs a script in place of exec.
func cluster(t *testing.T, script string, pods ...string) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	for name, content := range map[string]string{
		"kubectl": fakeKubectl, "exec": script, "pods.json": `{"items": [` + strings.Join(pods, ",") + `]}`,
	} {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o700))
	}
}

func plugin(t *testing.T, line string) error { return run(t.Context(), strings.Fields(line)) }

func TestPlugin_RunsInTheHealthiestGatewayOfOneNode(t *testing.T) {
	cluster(t, "", gatewayPod("a-0", "a", "waiting", "False"), gatewayPod("a-1", "a", "running", "False"),
		gatewayPod("a-2", "a", "running", "True"), gatewayPod("b-0", "b", "waiting", "False"))
	require.ErrorIs(t, plugin(t, "status"), errSeveralNodes)
	require.ErrorIs(t, plugin(t, "status --release b"), errNotRunning)
	require.ErrorIs(t, plugin(t, "status --release c"), errNoNode)
	require.ErrorIs(t, plugin(t, "status --namespace="), errNoValue)

	require.NoError(t, plugin(t, "-n farm disk drain --release=a rack1:d3 --context home --yes"))
	calls, err := os.ReadFile("calls")
	require.NoError(t, err)
	require.Regexp(t, `(?m)^-n=farm --context=home exec a-2 .* -- smeshery kubectl ada disk drain rack1:d3 --yes$`,
		string(calls))
}

func TestPlugin_TellsTheNodesExitCodeFromAFailureOfKubectl(t *testing.T) {
	running := gatewayPod("a-0", "a", "running", "False")
	cluster(t, "echo command terminated with exit code 1 >&2; exit 1", running)
	require.Equal(t, exitCode(1), plugin(t, "status"))
	cluster(t, "exit 1", running)
	require.ErrorContains(t, plugin(t, "status"), "kubectl exec")
}

func TestPlugin_WritesABundleWithAndWithoutAGateway(t *testing.T) {
	ofNode := bundle.New()
	ofNode.Add("status.json", nil)
	content, err := ofNode.Finish("missing.txt")
	require.NoError(t, err)
	for state, expected := range map[string]string{"running": "status.json", "waiting": "kubernetes/missing.txt"} {
		cluster(t, "cat node.zip", gatewayPod("a-0", "a", state, "False"))
		require.NoError(t, os.WriteFile("node.zip", content, 0o600))
		require.NoError(t, plugin(t, "node support-bundle support.zip"))

		archive, err := zip.OpenReader("support.zip")
		require.NoError(t, err)
		_, err = fs.Stat(archive, expected)
		require.NoError(t, err)
		crash, err := fs.ReadFile(archive, "kubernetes/farm/a-0/smeshery.previous.log")
		require.NoError(t, err)
		require.Equal(t, "failed to reach postgres://db\n", string(crash))
		_, err = fs.Stat(archive, "kubernetes/farm/a-0/sidecar.log")
		require.ErrorIs(t, err, fs.ErrNotExist)
		require.NoError(t, archive.Close())
	}
}
