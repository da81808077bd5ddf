package commands

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const realCases = "../../../testdata/go-spacemesh"

// realConfig returns the configuration file of the real node, with a free port on loopback. A flag would add a port.
func realConfig(t *testing.T) string {
	raw, err := os.ReadFile(realCases + "/config.json")
	require.NoError(t, err)
	text := strings.Replace(string(raw), `"p2p": {`, `"p2p": {"listen": ["/ip4/127.0.0.1/tcp/0"],`, 1)
	path := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func TestGoSpacemesh_RealNodeRunsAfterThePrintedCommands(t *testing.T) {
	needs.Time(t)
	old := newDir(t) + "'s old"
	historytest.RealNode(t, realCases, old)
	advice := harness.CLI{T: t, DataDir: old}.Refused("run", "-c", realConfig(t))
	var printed [][]string
	for _, line := range regexp.MustCompile(`(?m)^  smeshery (.*)$`).FindAllStringSubmatch(advice, -1) {
		printed = append(printed, strings.Split(harness.Shell(t, `printf '%s\n' `+line[1]), "\n"))
	}
	require.Len(t, printed, 3)
	harness.Stdout(t, printed[0]...)
	harness.Stdout(t, append(printed[1], "--yes")...)

	node := harness.NewNode(t, old+"-smeshery")
	node.Args = slices.Concat(printed[2], []string{
		"--grpc-public-listener=", "--grpc-private-listener=", "--grpc-post-listener=", "--console-listener=",
		"--metrics-listener=", "--bootstrap-url=",
	})
	node.Launch()
	node.AwaitMatch(`identities 1\n(?s:.*)identity local c8f47600`)
	node.Interrupt()
	require.Regexp(t, `preserved ATXs validated.* accepted=31 total=31`, node.Logged())
}

func TestGoSpacemesh_PresetStandaloneIsAWholeNetwork(t *testing.T) {
	needs.Time(t)
	harness.Program(t)
	node := harness.NewNode(t, newDir(t))
	node.Args = slices.Concat([]string{
		"--preset=standalone", "--genesis-time", time.Now().Format(time.RFC3339), "--data-folder", node.Dir,
	}, withoutDeadlines, freePorts(t))
	node.Launch()
	node.AwaitMatch(`PoET +http://127`)
	awaitInitialProof(t, node)
	node.Interrupt()
}
