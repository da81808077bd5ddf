package cli

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// cell returns a word in the first row of a list.
func cell(list string, column int) string {
	return strings.Fields(strings.Split(list, "\n")[1])[column]
}

// completions returns what a shell offers for the last word of a line.
func completions(t *testing.T, args ...string) []string {
	t.Helper()
	// Cobra writes a line for debugging to stderr, which the scripts of shells discard.
	out, _, _ := strings.Cut(commandsOf(t)(exitOK, append([]string{"__complete"}, args...)...), ":4\n")
	return strings.Fields(out)
}

func TestPrintedNames_AreAcceptedAndCompleted(t *testing.T) {
	needs.Time(t)
	dir := place(t)
	out, stop := start(t, "standalone", "--data-dir", dir, "--grpc-public-listener", "127.0.0.1:0",
		"--grpc-private-listener", "", "--poet-listener", porttest.Reserve(t), "--metrics-listener", "127.0.0.1:0")
	defer stop()
	inLiveView := await(t, out, `identity (local) ([0-9a-f]{8}): `)[1:]
	command := commandsOf(t, "--data-dir", dir)
	require.Eventually(t, func() bool { return strings.Contains(command(exitOK, "identity", "list"), "100%") },
		time.Minute, 200*time.Millisecond)

	list := inTerminal(t, exitOK, "identity", "list", "-d", dir)
	require.Contains(t, list, "last reward")
	whole := strings.Fields(command(exitOK, "identity", "info", "local"))[1]
	inConsole := whole[:8] + "…" + whole[len(whole)-6:]
	identities := slices.Concat(inLiveView, []string{cell(list, 0), cell(list, 1), whole, inConsole})
	coinbase := cell(inTerminal(t, exitOK, "reward", "summary", "-d", dir), 0)
	schedule := cell(inTerminal(t, exitOK, "node", "schedules", "-d", dir), 0)
	for _, id := range identities {
		require.Contains(t, command(exitOK, "identity", "info", id), whole)
		require.Contains(t, command(exitOK, "identity", "list", id), "identities: 1")
		command(exitOK, "identity", "check-data", id, "--dry-run")
		command(exitOK, "identity", "units", "1", id, "--dry-run")
		command(exitOK, "identity", "schedule", schedule, id, "--dry-run")
		command(exitOK, "identity", "move", id, "--cancel", "--dry-run")
		command(exitOK, "reward", "set-coinbase", coinbase, id)
		command(exitOK, "reward", "export", id)
		require.Contains(t, command(exitError, "identity", "initialize", id), "it is complete")
	}
	command(exitOK, "reward", "export", "--coinbase", coinbase)

	disk := cell(inTerminal(t, exitOK, "disk", "list", "-d", dir), 0)
	worker := cell(inTerminal(t, exitOK, "worker", "list", "-d", dir), 0)
	require.Contains(t, inTerminal(t, exitOK, "worker", "tasks", "-d", dir), "\n"+worker+" ")
	for _, name := range []string{disk, worker} {
		require.Contains(t, command(exitOK, "identity", "list", "--placement", name), "identities: 1")
		command(exitOK, "identity", "check-data", "--disk", name, "--dry-run")
		command(exitOK, "identity", "move", cell(list, 1), name, "--dry-run")
		command(exitOK, "disk", "prune", name, cell(list, 1), "--dry-run")
	}
	command(exitOK, "disk", "drain", disk, "--dry-run")
	command(exitOK, "disk", "fill", disk, "--units", "1", "--count", "1", "--dry-run")
	command(exitOK, "worker", "drain", worker, "--dry-run")
	require.Contains(t, command(exitOK, "peers"), "peers: 0")

	require.Equal(t, []string{"local.key"}, completions(t, "identity", "info", "-d", dir, "l"))
	require.Empty(t, completions(t, "identity", "info", "-d", dir, "ocal"))
	require.Equal(t, []string{disk}, completions(t, "disk", "drain", "-d", dir, ""))
	require.Equal(t, []string{worker}, completions(t, "worker", "drain", "-d", dir, ""))
	require.Equal(t, []string{schedule}, completions(t, "identity", "schedule", "-d", dir, ""))
	require.ElementsMatch(t, []string{disk, worker}, completions(t, "identity", "list", "-d", dir, "--placement", ""))
	require.ElementsMatch(t, []string{"local.key", disk, worker},
		completions(t, "identity", "move", "-d", dir, "local.key", ""))

	var created struct{ Identities []struct{ Name, ID string } }
	code, stdout, stderr := runLine(t, "smeshery identity create --count 2 -o json -d %s", dir)
	require.Zero(t, code, stderr)
	require.NoError(t, json.Unmarshal([]byte(stdout), &created))
	require.Len(t, created.Identities, 2)
	command(exitOK, "identity", "export", created.Identities[1].ID[:10], filepath.Join(t.TempDir(), "records.json"))
}

func TestPrintedNames_OfAStoppedNodeAreAcceptedAndCompleted(t *testing.T) {
	dir := t.TempDir()
	command := commandsOf(t, "--data-dir", dir)
	whole := strings.Fields(command(exitOK, "identity", "create", "a.key", "b.key"))[1]
	short := cell(inTerminal(t, exitOK, "identity", "list", "-d", dir), 1)
	for _, id := range []string{whole, short, short + "…", short + "...", whole[:8] + "…" + whole[58:]} {
		require.Contains(t, command(exitOK, "identity", "info", id), whole)
		require.Contains(t, command(exitOK, "identity", "list", id), whole)
	}
	require.Contains(t, command(exitError, "identity", "info", whole[:7]), "not found")

	require.Equal(t, []string{"a.key", "b.key"}, completions(t, "identity", "resume", "-d", dir, ""))
	require.Empty(t, completions(t, "disk", "drain", "-d", dir, ""))
	require.Empty(t, completions(t, "identity", "info", "-d", dir+"/missing", ""))
}
