package multinode

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// switchingNode has its own copy of the network's file.
type switchingNode struct {
	*harness.Node
	t    *testing.T
	file string
}

func startSwitchingNode(t *testing.T, dir, name, listen string, flags ...string) *switchingNode {
	n := &switchingNode{t: t, file: filepath.Join(dir, name+".json")}
	n.Node = harness.NewNode(t, filepath.Join(dir, name))
	raw, err := os.ReadFile(filepath.Join(dir, "network", launch.ConfigFile))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(n.file, raw, 0o600))
	n.Args = append(harness.MemberArgs(n.file, n.Dir, listen), "--smeshing-start=false")
	n.Args = append(n.Args, flags...)
	n.Start()
	return n
}

// stopAndSchedule stops the node, and puts a schedule into its file.
func (n *switchingNode) stopAndSchedule(versions config.RuleVersions) {
	n.Interrupt()
	raw, err := os.ReadFile(n.file)
	require.NoError(n.t, err)
	var sections map[string]any
	require.NoError(n.t, json.Unmarshal(raw, &sections))
	sections["smeshery"] = map[string]any{"rule-versions": versions}
	raw, err = json.Marshal(sections)
	require.NoError(n.t, err)
	require.NoError(n.t, os.WriteFile(n.file, raw, 0o600))
}

// awaitOutput repeats a command until it prints a text, and returns that output.
func (n *switchingNode) awaitOutput(command, text string) (output string) {
	n.t.Helper()
	waiter := harness.Waiter{Test: n.t, Interval: 2 * time.Second, Timeout: 3 * time.Minute}
	waiter.Await(command+" shows "+text, func() bool {
		output, _ = harness.CLI{T: n.t, DataDir: n.Dir}.Try(command) // status fails with any problem
		return strings.Contains(strings.Join(strings.Fields(output), " "), text)
	})
	return output
}

// A founder and a member follow "Changing the rules" in docs/operations/networks.md. Then the member misses one.
func TestRuleSwitch_NodesSayWhoIsReadyAndWhoHasMissedIt(t *testing.T) {
	needs.Suite(t)
	harness.Program(t)
	dir := harness.DataDir(t)
	files := filepath.Join(dir, "network")
	bootnode := porttest.Reserve(t)
	bootstrap := porttest.Reserve(t)
	harness.Stdout(t, "network", "create", "--yes", "--test", "--allow-go-spacemesh", "--name", "switch",
		"--preset", "fastnet", "--layer-duration", "5s", "--genesis-time", "2s", "--out", files,
		"--bootnode", bootnode, "--bootstrap-url", "http://"+bootstrap)
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(files, launch.ConfigFile)})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	founder := startSwitchingNode(t, dir, "founder", bootnode,
		"--p2p-key-file", launch.BootnodeKey(files, 0), "--bootstrap-listener", bootstrap)
	member := startSwitchingNode(t, dir, "member", porttest.Reserve(t))

	t.Log("the founder schedules the strict rules")
	planned := config.RuleVersions{1000: network.StrictRules}
	founder.stopAndSchedule(planned)
	founder.Start()
	member.awaitOutput("status", "Update the network config before epoch 999")
	require.Contains(t, founder.awaitOutput("peers", "ready: 0 of 1 peers"), "other file: no switch")

	t.Log("the member follows")
	member.stopAndSchedule(planned)
	member.Start()
	founder.awaitOutput("peers", "ready: 1 of 1 peers")
	require.NotContains(t, member.awaitOutput("status", "1 peer"), "peers announce")

	t.Log("the founder switches earlier, and schedules a version that this release does not know")
	switched := uint32(params.Epoch(params.Clock().LayerAt(time.Now()))) + 3
	unknown := switched + 2
	changed := config.RuleVersions{switched: network.StrictRules, unknown: network.LatestRules + 1}
	founder.stopAndSchedule(changed)
	founder.Start()
	founder.awaitOutput("status", fmt.Sprintf("Upgrade before epoch %d", unknown))
	member.awaitOutput("status", "this node has missed a rule switch")

	t.Log("the founder stops before the unknown version, and stays stopped")
	require.Error(t, founder.Wait())
	require.Contains(t, founder.Output(), "this release does not support the network's rules")
	founder.Launch()
	require.Error(t, founder.Wait())

	t.Log("the member cannot pretend to have switched")
	member.stopAndSchedule(changed)
	member.Launch()
	require.Error(t, member.Wait())
	require.Contains(t, member.Output(), fmt.Sprintf("epoch %d has already passed with version 0", switched))
}
