package commands

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// cell returns a word in the first row of a list.
func cell(list string, column int) string {
	lines := strings.Split(list, "\n")
	// A row that is too wide, as with the long path of a test's disk, has each cell in a line beside its header.
	if isLabelled := strings.TrimSpace(lines[0]) == ""; isLabelled {
		return strings.Fields(lines[1+column])[1]
	}
	return strings.Fields(lines[1])[column]
}

// completions returns what a shell offers for the last word of a line.
func completions(t *testing.T, args ...string) []string {
	t.Helper()
	out, _, _ := strings.Cut(harness.Stdout(t, append([]string{"__complete"}, args...)...), ":4\n")
	return strings.Fields(out)
}

func TestPrintedNames_AreAcceptedAndCompleted(t *testing.T) {
	needs.Time(t)
	dir := newDir(t)
	node := launch(t, dir, standalone(t, "--grpc-private-listener=")...)
	inLiveView := node.AwaitMatch(`identity (local) ([0-9a-f]{8}): `)[1:]
	cli := harness.CLI{T: t, DataDir: dir}
	within(t, time.Minute).Await("the data is complete", func() bool {
		return strings.Contains(cli.Run("identity", "list"), "100%")
	})

	list := cli.InTerminal("identity", "list")
	require.Contains(t, list, "last reward")
	whole := strings.Fields(cli.Run("identity", "info", "local"))[1]
	inConsole := whole[:8] + "…" + whole[len(whole)-6:]
	identities := slices.Concat(inLiveView, []string{cell(list, 0), cell(list, 1), whole, inConsole})
	coinbase := cell(cli.InTerminal("reward", "summary"), 0)
	schedule := cell(cli.InTerminal("node", "schedules"), 0)
	for _, id := range identities {
		require.Contains(t, cli.Run("identity", "info", id), whole)
		require.Contains(t, cli.Run("identity", "list", id), "identities: 1")
		cli.Run("identity", "check-data", id, "--dry-run")
		cli.Run("identity", "units", "1", id, "--dry-run")
		cli.Run("identity", "schedule", schedule, id, "--dry-run")
		cli.Run("identity", "move", id, "--cancel", "--dry-run")
		cli.Run("reward", "set-coinbase", coinbase, id)
		cli.Run("reward", "export", id)
		cli.Run("identity", "tag", "customer=acme", id)
		require.Contains(t, cli.Refused("identity", "initialize", id), "it is complete")
	}
	cli.Run("reward", "export", "--coinbase", coinbase)
	cli.Run("reward", "set-coinbase", coinbase, "customer=acme", "local*")
	cli.Run("reward", "summary", "customer=acme", "--by", "customer, epoch")
	require.Contains(t, cli.Run("reward", "export", "--coinbase", coinbase, "--by", "customer"), "customer,from_layer")
	require.Contains(t, cli.Run("identity", "info", "customer=acme"), "customer=acme")
	require.Contains(t, cli.Refused("identity", "tag", "customer=bolt", "rack=7", "local"), "a tag or a selector")
	require.Contains(t, cli.Run("identity", "tag", "customer=", "customer=acme"), "Remove the tags customer from")

	disk := cell(cli.InTerminal("disk", "list"), 0)
	worker := cell(cli.InTerminal("worker", "list"), 0)
	require.Contains(t, cli.InTerminal("worker", "tasks"), "\n"+worker+" ")
	for _, name := range []string{disk, worker} {
		require.Contains(t, cli.Run("identity", "list", "--placement", name), "identities: 1")
		cli.Run("identity", "check-data", "--disk", name, "--dry-run")
		cli.Run("identity", "move", cell(list, 1), name, "--dry-run")
		cli.Run("disk", "prune", name, cell(list, 1), "--dry-run")
	}
	cli.Run("disk", "drain", disk, "--dry-run")
	cli.Run("disk", "fill", disk, "--units", "1", "--count", "1", "--dry-run")
	cli.Run("worker", "drain", worker, "--dry-run")
	require.Contains(t, cli.Run("peers"), "peers: 0")

	require.Equal(t, []string{"local.key"}, completions(t, "identity", "info", "-d", dir, "l"))
	require.Empty(t, completions(t, "identity", "info", "-d", dir, "ocal"))
	require.Equal(t, []string{disk}, completions(t, "disk", "drain", "-d", dir, ""))
	require.Equal(t, []string{worker}, completions(t, "worker", "drain", "-d", dir, ""))
	require.Equal(t, []string{schedule}, completions(t, "identity", "schedule", "-d", dir, ""))
	require.ElementsMatch(t, []string{disk, worker}, completions(t, "identity", "list", "-d", dir, "--placement", ""))
	require.ElementsMatch(t, []string{"local.key", disk, worker},
		completions(t, "identity", "move", "-d", dir, "local.key", ""))

	var created struct{ Identities []struct{ Name, ID string } }
	stdout := harness.Stdout(t, "identity", "create", "--count", "2", "-o", "json", "-d", dir)
	require.NoError(t, json.Unmarshal([]byte(stdout), &created))
	require.Len(t, created.Identities, 2)
	cli.Run("identity", "export", created.Identities[1].ID[:10], filepath.Join(t.TempDir(), "records.json"))
	node.Interrupt()
}

func TestPrintedNames_OfAStoppedNodeAreAcceptedAndCompleted(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	cli := harness.CLI{T: t, DataDir: dir}
	whole := strings.Fields(cli.Run("identity", "create", "a.key", "b.key"))[1]
	short := cell(cli.InTerminal("identity", "list"), 1)
	for _, id := range []string{whole, short, short + "…", short + "...", whole[:8] + "…" + whole[58:]} {
		require.Contains(t, cli.Run("identity", "info", id), whole)
		require.Contains(t, cli.Run("identity", "list", id), whole)
	}
	require.Contains(t, cli.Refused("identity", "info", whole[:7]), "not found")

	require.Equal(t, []string{"a.key", "b.key"}, completions(t, "identity", "resume", "-d", dir, ""))
	require.Empty(t, completions(t, "disk", "drain", "-d", dir, ""))
	require.Empty(t, completions(t, "identity", "info", "-d", dir+"/missing", ""))
}
