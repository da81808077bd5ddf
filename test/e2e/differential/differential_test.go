package differential_test

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	goSpacemesh = flag.String("go-spacemesh", "", "`path` of the program to compare with, in place of the recording")
	record      = flag.Bool("record", false, "write the verdicts of -go-spacemesh to testdata")
)

// The versions of mainnet: ATXs of version 1, and hare 3.
func TestMainnet(t *testing.T) {
	needs.Suite(t)
	w := newWorld(t, plan{start: firstLive + past - 1, hdist: 6})
	w.runLive(t, stories(), slices.Concat(atxCases(), ballotCases(), proposalCases(), txCases(), hareCases(),
		certifyCases(), malfeasanceCases()))
}

// The versions that mainnet has not enabled: ATXs of version 2, and hare 4.
func TestDrafts(t *testing.T) {
	needs.Suite(t)
	w := newWorld(t, plan{start: firstLive + past - 1, hdist: 6, drafts: true})
	w.runLive(t, draftStories(), slices.Concat(atxV2Cases(), hareCases(), compactCases()))
}

// Nodes fetch blocks and certificates only for layers that their hare has not decided. So no identity votes in this
// network, and each case has one of its past layers.
func TestBlocks(t *testing.T) {
	needs.Suite(t)
	cases := blockCases()
	w := newWorld(t, plan{start: genesis + wire.LayerID(len(cases)) + 5, hdist: 2 * perEpoch})
	ours := w.startFollowers(t)
	for i, c := range cases {
		w.begin(t, c)
		if i%4 == 3 { // with the observer, these are the five peers whose opinions a node polls
			w.running.Wait()
		}
		if i == 7 {
			w.restart(t, ours)
		}
	}
	w.running.Wait()
	w.restart(t, ours)
}

// The weight of a ballot shows only in a network whose layers that ballot decides.
func TestVotes(t *testing.T) {
	needs.Suite(t)
	w := newWorld(t, plan{start: genesis + 5, hdist: 2})
	w.startFollowers(t)
	w.begin(t, testCase{"story/the majority votes after an equivocation in hare", votesAfterEquivocation})
	w.running.Wait()
}

// runLive begins the stories, restarts a node in the middle of them, and then runs the other cases.
func (w *world) runLive(t *testing.T, stories, cases []testCase) {
	pruned, late := w.startSmeshers(t)
	for _, c := range stories {
		w.begin(t, c)
	}
	w.interrupt(t, pruned)
	// Each layer gets cases of all kinds, because the committee has seats for only some.
	slices.SortFunc(cases, func(a, b testCase) int {
		return wire.Compare(wire.Sum([]byte(a.name)), wire.Sum([]byte(b.name)))
	})
	for _, c := range cases {
		if w.begin(t, c) {
			elapse(layerTime / casesPerLayer)
		}
	}
	w.running.Wait()
	t.Logf("%d cases have ended in layer %d", w.trials, w.now())
	t.Run("afterwards", func(t *testing.T) {
		// All that the nodes have accepted must also survive a snapshot and a restart.
		late.copyFrom(t, w.nodes[2])
		w.launch(t, late)
		w.nodes = append(w.nodes, late)
		w.restart(t, pruned)
		w.watch(t)
		assert.True(t, strings.Contains(pruned.logged(), "ballots pruned"), "no ballots were pruned")
	})
}

const casesPerLayer = 30

// interrupt restarts a node as soon as all cases wait for that.
func (w *world) interrupt(t *testing.T, n *node) {
	t.Cleanup(w.running.Wait)
	defer close(w.restarted)
	w.busy.Wait()
	t.Logf("restarting %s in layer %d", n.name, w.now())
	w.restart(t, n)
}

// startSmeshers starts three connected nodes with identities. The first has the majority, so that the verdicts of
// go-spacemesh do not depend on the health of the others. A fourth node is only prepared.
func (w *world) startSmeshers(t *testing.T) (pruned, late *node) {
	w.writeHistory()
	w.observe(t)
	name := "plain"
	if *goSpacemesh != "" {
		name = upstreamName
	}
	first, pruned := w.addNode(t, name, w.honest[0]), w.addNode(t, "pruned", w.honest[1])
	imported, late := w.addNode(t, "imported", w.honest[2]), w.addNode(t, "late", nil)
	for _, n := range w.nodes {
		w.configure(t, n, w.nodes...)
	}
	w.nodes = w.nodes[:3]
	w.launch(t, first)
	w.launch(t, pruned)
	if !first.upstream {
		w.resume(t, first)
	}
	pruned.awaitSynced(t)
	imported.copyFrom(t, pruned)
	w.launch(t, imported)
	pruned.ours.Args = append(pruned.ours.Args, "--retain-epochs=2")
	w.resume(t, pruned)
	w.resume(t, imported)
	for _, n := range w.nodes {
		n.await(t, "take part", func() bool {
			return w.observer.has(n.smesher.id, w.now()) && n.status().AppliedLayer > firstLive+2
		})
		n.since = time.Now()
	}
	t.Logf("the network is live in layer %d", w.now())
	return pruned, late
}

// startFollowers starts a node of each program. They have no identities, and do not know each other.
func (w *world) startFollowers(t *testing.T) (ours *node) {
	w.writeGenesis(t)
	w.observe(t)
	if *goSpacemesh != "" {
		w.addNode(t, upstreamName, nil)
	}
	ours = w.addNode(t, "plain", nil)
	for _, n := range w.nodes {
		w.configure(t, n)
		w.launch(t, n)
	}
	for _, n := range w.nodes {
		n.awaitSynced(t)
	}
	return ours
}
