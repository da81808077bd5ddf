package survey

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checker plays the actor, and compares each effect with what the peers have really delivered.
type checker struct {
	*run
	t         *rapid.T
	tasks     map[peer.ID]Ask
	delivered map[wire.EpochID]Evidence
	witnesses map[peer.ID]bool
	recorded  WitnessedEpochs
}

func (c *checker) do(e event) {
	e(c.run)
	for _, effect := range c.last {
		if c.view.Gaps > 0 {
			require.Equal(c.t, StopTasks{}, effect)
		}
		c.check(effect)
	}
}

func (c *checker) check(effect Effect) {
	recent := min(c.delivered[current-1], c.delivered[current])
	switch e := effect.(type) {
	case Ask:
		require.NotContains(c.t, c.tasks, e.Peer)
		require.Equal(c.t, c.witnesses[e.Peer], e.IsWitness)
		c.tasks[e.Peer] = e
	case StopTasks:
		clear(c.tasks)
	case ReportListed:
		require.True(c.t, recent >= PeerDelivered || c.cfg.Goal == OnlyWitnesses)
	case RecordEpoch:
		require.Equal(c.t, WitnessDelivered, c.delivered[e.Epoch])
		c.recorded = append(c.recorded, e.Epoch)
	case ReportWitnessed:
		require.Equal(c.t, WitnessDelivered, c.delivered[current])
		for epoch := wire.EpochID(1); epoch < current; epoch++ {
			require.True(c.t, c.delivered[epoch] == WitnessDelivered || slices.Contains(c.recorded, epoch), epoch)
		}
	}
}

// reply ends an attempt of a peer, if that has a task.
func (c *checker) reply(i int, outcome Outcome, evidence Evidence) {
	task, ok := c.tasks[c.view.Connected[i]]
	if !ok {
		return
	}
	if task.Goal == OnlyWitnesses && evidence == PeerDelivered {
		outcome, evidence = Useless, NoEvidence
	}
	if outcome != Failed {
		delete(c.tasks, task.Peer)
	}
	if omitsOlderEpoch := outcome == OmitsAll && task.Lists.Last < current; !omitsOlderEpoch {
		c.witnesses[task.Peer] = c.witnesses[task.Peer] || evidence == WitnessDelivered
		for epoch := task.Lists.First; epoch <= task.Lists.Last; epoch++ {
			c.delivered[epoch] = max(c.delivered[epoch], evidence)
		}
	}
	c.do(answer(outcome, evidence, i))
}

func (c *checker) randomEvent() {
	pick := func(name string, from, to int) int { return rapid.IntRange(from, to).Draw(c.t, name) }
	switch kind := pick("kind", 0, 99); {
	case kind == 50:
		c.do(all(gap, wait(0)))
	case kind%20 == 19:
		c.do(all(newEpoch, wait(0)))
	case kind%4 == 0:
		c.do(wait(time.Duration(pick("eighths", 0, 20)) * layer / 8))
	case kind%4 == 1:
		c.do(load(c.recorded))
	default:
		outcome := Outcome(pick("outcome", 0, int(Whole)))
		evidence := Evidence(pick("evidence", 0, int(WitnessDelivered)))
		if outcome >= OmitsAll {
			evidence = max(evidence, PeerDelivered)
		}
		c.reply(pick("peer", 0, len(c.view.Connected)-1), outcome, evidence)
	}
}

func TestSurvey_ReportsOnlyWhatPeersDeliveredAndEnds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		goal := rapid.SampledFrom([]Goal{AnyPeer, OnlyWitnesses}).Draw(t, "goal")
		peers := rapid.IntRange(2, 10).Draw(t, "peers")
		c := &checker{
			t: t, run: newRun(goal, peers), tasks: make(map[peer.ID]Ask),
			delivered: make(map[wire.EpochID]Evidence), witnesses: make(map[peer.ID]bool),
			recorded: rapid.SliceOfN(rapid.SampledFrom([]wire.EpochID{1, 2}), 0, 1).Draw(t, "recorded"),
		}
		c.view.Connected = c.view.Connected[:peers-1]
		for range 10 * rapid.IntRange(1, 20).Draw(t, "events") {
			c.randomEvent()
		}

		// The last peer connects, and all are honest witnesses from now on.
		c.view.Connected = c.view.Connected[:peers]
		for range 20 {
			c.do(wait(layer))
			c.do(load(c.recorded))
			for i := range peers {
				c.reply(i, Whole, WitnessDelivered)
			}
		}
		require.True(t, c.State().IsFinal(), "state %d", c.State())
		require.Empty(t, c.tasks)
	})
}
