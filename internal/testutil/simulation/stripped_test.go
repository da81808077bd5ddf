package simulation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// stripped serves the data of a node, with only one proof in each ballot.
type stripped struct{ served }

// Parts implements fetch.Store.
func (s stripped) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	if hint != wire.HintBallot {
		return s.served.Parts(hint, keys, offset, length)
	}
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		var b wire.Ballot
		if codec.Decode(s.blob(hint, key), &b) == nil {
			b.EligibilityProofs = b.EligibilityProofs[:1]
			parts[key] = partOf(codec.MustEncode(&b), offset, length)
		}
	}
	return parts, nil
}

// strip runs a network for two epochs, and then adds a peer that strips its ballots, in a part of the network.
func (w *network) strip(part int) {
	w.launch(4, 4, 4)
	w.pass(2 * w.epoch())
	stripper := &liar{name: peertest.ID(99).String(), of: &node{part: part}}
	stripper.Store, stripper.Unlimited = stripped{served{w.nodes[0]}}, true
	w.do(func() { w.liar = stripper })
}

// proofs counts the proofs in the node's ballots up to a layer.
func (n *node) proofs(last wire.LayerID) (count int) {
	for layer := n.net.genesis; layer <= last; layer++ {
		for _, b := range n.ballots(layer) {
			count += len(b.EligibilityProofs)
		}
	}
	return count
}

func TestStripped_BallotsAreRefusedByNodesThatJoin(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.strip(0)
		last := w.layer
		for range 5 {
			n := w.newcomer()
			w.resume(n)
			w.awaitOneLedger(hour)
			require.Equal(w.t, w.nodes[0].proofs(last), n.proofs(last))
			w.stop(n)
		}
		require.Positive(w.t, w.bans)
	})
}

func TestStripped_NodeWithNoOtherPeerReportsThatItLacksBallots(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.strip(1)
		victim := w.newcomer()
		victim.part = 1
		w.resume(victim)
		w.pass(hour)
		status, _ := victim.running.status.Latest()
		require.True(w.t, status.Silent)
		require.Equal(w.t, w.genesis, victim.state.ledger.last)
		w.do(func() { victim.part = 0 })
		w.awaitOneLedger(hour)
	})
}

// With the rules of go-spacemesh the stripped ballots are valid. The node cannot verify their layers, but follows them.
func TestStripped_NodeAppliesLayersWithoutTheStrictRules(t *testing.T) {
	storyOf(t, shortEpoch, launchForGoSpacemesh, func(w *network) {
		w.strip(0)
		last := w.layer
		var victims int
		for range 5 {
			n := w.newcomer()
			w.resume(n)
			w.awaitPayments(hour)
			require.Equal(w.t, w.nodes[0].state.ledger.applied[last], n.state.ledger.applied[last])
			if n.proofs(last) < w.nodes[0].proofs(last) {
				victims++
			}
			w.stop(n)
		}
		require.Positive(w.t, victims)
	})
}
