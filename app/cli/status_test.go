package cli

import (
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestStatus_ShowsTheCauseWithItsAdviceCostAndConsequences(t *testing.T) {
	node := serveFixed(t, &pb.Status{
		Problems: []*pb.Problem{{
			Critical: true, Summary: "A file of PoST data is missing", Detail: "a.key lacks postdata_0.bin",
			Resolution: "Mount its disk. If the file is lost for good, run `smeshery identity initialize a.key`, " +
				"which computes only the missing labels.",
			Cost: "It costs 12 SMH in each epoch.",
			Consequences: []*pb.Problem{
				{Summary: "A proof has failed", Resolution: "Fix the cause."}, {Summary: "An ATX is missed"},
			},
		}},
		Notices: []*pb.Problem{{Summary: "The node syncs"}},
	})
	out := inTerminal(t, exitDifferent, append(node.flags, "status")...)
	requireWidth(t, out, 80)
	require.True(t, strings.HasSuffix(out, `

critical  A file of PoST data is missing
          a.key lacks postdata_0.bin
to do     Mount its disk. If the file is lost for good, run
          `+"`smeshery identity initialize a.key`"+`, which computes only the missing
          labels.
cost      It costs 12 SMH in each epoch.
leads to  - A proof has failed
          - An ATX is missed

notice  The node syncs
`), out)
}

func TestStatus_ALongCommandStaysInOneLine(t *testing.T) {
	advised := "`smeshery identity resume --all --data-dir /" + strings.Repeat("long/", 20) + "`"
	words := strings.Repeat("and so on ", 20)
	node := serveFixed(t, &pb.Status{Problems: []*pb.Problem{{Summary: words, Resolution: words + advised}}})
	out := inTerminal(t, exitDifferent, append(node.flags, "status")...)
	require.Contains(t, out, advised)
	requireWidth(t, strings.Replace(out, advised, "", 1), 80)
}

func TestStatus_AllIsWellOnlyWithoutProblemsAndNotices(t *testing.T) {
	one := []*pb.Problem{{Summary: "Something"}}
	for now, code := range map[*pb.Status]int{
		{}: exitOK, {Problems: one}: exitDifferent, {Notices: one}: exitDifferent,
	} {
		command := commandsOf(t, serveFixed(t, now).flags...)
		require.Equal(t, code == exitOK, strings.Contains(command(code, "status"), "all is well"))
		command(code, "status", "-o", "json")
		command(exitOK, "node", "schedules")
	}
}

func TestStatus_NodeWithoutIdentitiesDoesNotSmesh(t *testing.T) {
	for n, expected := range []string{"smeshing\tfalse, no identities", "smeshing\ttrue"} {
		var out strings.Builder
		render.Overview(&out, &pb.Status{Smeshing: true, Totals: &pb.Totals{Identities: uint32(n)}})
		require.Contains(t, out.String(), expected)
	}
}

func TestWatch_ShowsChangesAndOutlastsARestart(t *testing.T) {
	needs.Time(t)
	node := serveFixed(t, &pb.Status{Notices: []*pb.Problem{{Summary: "The node syncs"}}})
	out, stop := start(t, append(node.flags, "status", "--watch")...)
	await(t, out, "The node syncs")
	node.status.Store(nil)
	await(t, out, "error .*restarting")
	node.status.Store(new(pb.Status))
	await(t, out, "all is well")
	require.Zero(t, stop())
	require.Equal(t, 1, strings.Count(out.String(), "The node syncs"))

	require.Contains(t, commandsOf(t, "-d", t.TempDir())(exitError, "peers", "--watch"), "no node is running")
}

func TestStatus_ShowsNoValueThatWasNeverRead(t *testing.T) {
	node := serveFixed(t, &pb.Status{
		Notices: []*pb.Problem{{Summary: "Something"}},
		Unknown: []*pb.Unknown{{Part: pb.PartFarm, Reason: "no reply"}, {Part: pb.PartPeers, Reason: "no reply"}},
	})
	out := inTerminal(t, exitDifferent, append(node.flags, "status")...)
	require.Regexp(t, `unknown +identities, disks and income\nunknown +sync and peers\n +no reply\n`, out)
	require.NotRegexp(t, `no identities|0 peers`, out)
}

// The kernel accepts the connections of a frozen process.
func TestStatus_EndsIfTheNodeIsFrozen(t *testing.T) {
	needs.Time(t)
	frozen, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = frozen.Close() })
	out := inTerminal(t, exitError, "status", "--api", frozen.Addr().String(), "--data-dir", t.TempDir())
	require.Contains(t, out, "did not respond within five seconds")
}
