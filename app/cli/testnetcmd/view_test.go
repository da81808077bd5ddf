package testnetcmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/testnet"
)

// screen is a terminal of 80 by 24, without the row of its cursor.
var screen = liveview.Size{Width: 80, Height: 23}

func healthy(count int) (all []testnet.Status) {
	for i := range count {
		all = append(all, testnet.Status{
			Name: fmt.Sprint("node-", i), State: "running", Peers: 49, Synced: true, Layer: 99_999, Applied: 99_999,
			Root: strings.Repeat("ab", 32), Balance: 1e17, Rewarded: 99_999, Memory: 300 << 20, CPU: 41.7,
		})
	}
	return all
}

// shown returns the view, which must fit the screen.
func shown(t *testing.T, all []testnet.Status) string {
	t.Helper()
	lines := liveView(all, screen)
	text := strings.Join(lines, "\n")
	require.LessOrEqual(t, len(lines), screen.Height, text)
	require.Equal(t, len(lines), screen.Rows(lines...), "a line is too long:\n%s", text)
	require.Regexp(t, `^node +state +applied +state root +peers +synced +last reward +problems\n`, text)
	return text
}

func TestLiveView_Fits80By24(t *testing.T) {
	for count := 2; count <= maxNodes; count++ {
		all := healthy(count)
		text := shown(t, all)
		require.Contains(t, text, "all is well")
		require.Equal(t, count <= 20, strings.Count(text, " running ") == count, text)

		for _, kinds := range []int{1, 4, 30} {
			for i := range all {
				all[i].Problems = kinds
				all[i].Causes = nil
				for kind := range kinds {
					all[i].Causes = append(all[i].Causes, &pb.Problem{
						Summary: fmt.Sprint("Cause ", kind), Resolution: strings.Repeat("Do this. ", 20),
					})
				}
			}
			last := &all[count-1]
			last.Differs = true
			last.Separated = true
			text = shown(t, all)
			require.Regexp(t, last.Name+` +separated +99999 +DIFFERS`, text)
			require.Contains(t, text, "critical  "+last.Name+": The state differs")
			require.Equal(t, 1, strings.Count(text, "Cause 0"), text)
		}
	}
}

func TestLiveView_AllIsWellNeedsTheWordOfEveryNode(t *testing.T) {
	for expected, change := range map[string]func(*testnet.Status){
		"node-1: stopped":   func(s *testnet.Status) { s.State = "stopped" },
		"node-1: separated": func(s *testnet.Status) { s.Separated = true },
		"node-1: It syncs":  func(s *testnet.Status) { s.Notices = []*pb.Problem{{Summary: "It syncs"}} },
	} {
		all := healthy(3)
		change(&all[1])
		text := shown(t, all)
		require.Contains(t, text, expected)
		require.NotContains(t, text, "all is well")
	}
}

func TestLiveView_HasAllNodesAndColumnsInAFile(t *testing.T) {
	all := healthy(maxNodes)
	all[1].Memory = 0
	text := strings.Join(liveView(all, liveview.Size{}), "\n")
	require.Regexp(t, `(?m)^node-0 .* 300 MB +42 s\nnode-1 .* - +-$`, text)
	require.Equal(t, maxNodes, strings.Count(text, " running "))
}
