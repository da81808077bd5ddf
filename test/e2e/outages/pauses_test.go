package outages

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The founder causes each pause, and a member that has no fault reads its status.
func TestPauses_AreNamedWithTheirCause(t *testing.T) {
	n := create(t, "--host", "127.0.3.1")
	founder := n.start("founder", 14, n.services(0)...)
	member := n.start("member", 3)
	n.start("other", 3)
	n.reach(n.EpochStart(3))
	require.Regexp(t, `trusted-layer +\d+:[0-9a-f]{64}\n`, n.statusText(member))

	t.Log("the founder has most of the weight and the only PoET, and is down for an epoch")
	founder.Kill()
	n.requirePause(member, "too little of its weight is voting", n.EpochStart(4))
	n.requirePause(member, "no identity has an ATX for epoch 4. Blocks resume by epoch 6", n.RoundStart(5))

	t.Log("it returns without its bootstrap server")
	withServer := founder.Args
	flag := slices.Index(withServer, "--bootstrap-listener")
	founder.Args = slices.Delete(slices.Clone(withServer), flag, flag+2)
	founder.Start()
	n.reach(n.EpochStart(6).Add(5 * layerTime)) // all symptoms have appeared by then
	n.requirePause(member, "epoch 6 has no beacon", n.RoundStart(7))

	founder.Interrupt()
	founder.Args = withServer
	founder.Start()
	n.execute(member, "spawn")
	isOver := func() bool { return n.pause(member) == nil }
	require.True(t, harness.Within(4*layerTime, time.Second, isOver), n.statusText(member))
}

// statusText returns what the command prints. It fails if there is a problem, which is no error here.
func (n *launched) statusText(at *harness.Node) string {
	text, _ := harness.CLI{T: n.t, DataDir: at.Dir}.Try("status")
	return text
}

// pause returns the problem NetworkPaused if it is at the top, and no notice; otherwise nil.
func (n *launched) pause(at *harness.Node) *pb.Problem {
	for _, problem := range n.status(at).Problems {
		if problem.Alert == "NetworkPaused" {
			return problem
		}
	}
	return nil
}

// requirePause waits until a node names a pause, which must not be critical.
func (n *launched) requirePause(at *harness.Node, summary string, deadline time.Time) {
	n.t.Helper()
	var pause *pb.Problem
	isNamed := harness.Within(time.Until(deadline), time.Second, func() bool {
		pause = n.pause(at)
		return strings.Contains(pause.GetSummary(), summary)
	})
	text := n.statusText(at)
	require.True(n.t, isNamed, summary)
	require.False(n.t, pause.Critical)
	require.NotContains(n.t, text, "LayersBehind")
	require.NotContains(n.t, text, "NodeIsolated")
}
