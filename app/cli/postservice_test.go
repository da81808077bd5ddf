package cli

import (
	"encoding/json"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/postcmd"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// smallData initializes data with the names of postcli's flags.
func smallData(t *testing.T) (dir string) {
	dir = t.TempDir()
	code, stdout, stderr := postRun(t, "init", "--preset", "fastnet", "--datadir", dir,
		"--numUnits", "2", "--commitmentAtxId", strings.Repeat("ab", 32), "--json")
	require.Equal(t, exitOK, code, stderr)
	var info postcmd.DataInfo
	require.NoError(t, json.Unmarshal([]byte(stdout), &info))
	require.True(t, info.Complete)
	return dir
}

func TestPost_PrintsJSON(t *testing.T) {
	dir := smallData(t)
	for command, expected := range map[string]string{"verify": `{"valid": true}`, "repair": `{"repaired_labels": 0}`} {
		code, stdout, stderr := postRun(t, command, "--preset", "fastnet", "--dir", dir, "--json")
		require.Equal(t, exitOK, code, stderr)
		require.JSONEq(t, expected, stdout)
	}
}

// The flags are those with which go-spacemesh starts it (spec 02 §14.1).
func TestPostService_EndsWithWatchedProcess(t *testing.T) {
	needs.Time(t)
	zombie := exec.CommandContext(t.Context(), "true")
	require.NoError(t, zombie.Start())
	defer func() { require.NoError(t, zombie.Wait()) }()
	_, network, _ := postRun(t, "flags", "--preset", "fastnet")
	args := strings.Fields("run post-service --address http://127.0.0.1:1 --threads 1 --nonces 16 " +
		"--randomx-mode fast --max-retries 10 " + network)
	var stderr strings.Builder
	code := run(t.Context(), &terminal.UI{Stdout: io.Discard, Stderr: &stderr},
		append(args, "--dir", smallData(t), "--watch-pid", strconv.Itoa(zombie.Process.Pid)))
	require.Equal(t, exitOK, code, stderr.String())
}
