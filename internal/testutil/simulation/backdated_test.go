package simulation

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// forgery serves the data of a node, and also ballots and blocks that were made long after their layers.
type forgery struct {
	served
	lists map[wire.LayerID][]wire.BallotID
	blobs map[wire.Hash32][]byte
	// next has the votes of the next ballot.
	next wire.Opinion
}

// Ballots implements fetch.Store.
func (f *forgery) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	return slices.Concat(must(f.served.Ballots(layer)), f.lists[layer]), nil
}

// Parts implements fetch.Store.
func (f *forgery) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := must(f.served.Parts(hint, keys, offset, length))
	for _, key := range keys {
		if blob := f.blobs[key]; blob != nil {
			parts[key] = partOf(blob, offset, length)
		}
	}
	return parts, nil
}

// addEpoch gives each layer in the epoch of an ATX a block that pays only that ATX, and votes for those blocks.
func (f *forgery) addEpoch(a *activation) {
	p := &f.net.params
	rules := strict.Of(p)
	epoch := a.publish + 1
	declared := &wire.EpochData{
		Beacon:           bootstrap.DeriveBeacon(serverKey, epoch),
		EligibilityCount: p.LayersPerEpoch * p.LayerAverageSize * 3 / 4,
	}
	var proofs []wire.VrfSignature
	for slot := range declared.EligibilityCount {
		proofs = append(proofs, a.owner.prove(proposal.SlotMessage(declared.Beacon, epoch, a.nonce, slot)))
	}
	schedule := proposal.Schedule(proofs, epoch, p.LayersPerEpoch)
	for layer := p.FirstLayer(epoch); p.Epoch(layer) == epoch; layer++ {
		signed := f.next
		signed.Hash = rules.BindProofs(layer, signed.Hash, len(schedule[layer]))
		build := proposal.NewBuild(proposal.Draft{
			Layer: layer, Atx: a.id, Smesher: a.owner.id, Epoch: declared, Opinion: signed, Slots: schedule[layer],
		})
		build.SignBallot(a.owner.forge(signing.RequestOf(signing.Ballot, build.BallotBytes())))
		ballot := &build.Sign(wire.EdSignature{}).Ballot
		f.lists[layer] = []wire.BallotID{ballot.ID()}
		f.blobs[wire.Pad32(ballot.ID())] = codec.MustEncode(ballot)

		rewards := []wire.AnyReward{{AtxID: a.id, Weight: wire.RatNum{Num: 1, Denom: 1}}}
		block := &wire.Block{InnerBlock: wire.InnerBlock{LayerIndex: layer, Rewards: rewards}}
		f.blobs[wire.Pad32(block.ID())] = codec.MustEncode(block)
		f.next.Votes = wire.Votes{Base: ballot.ID(), Support: []wire.Vote{{ID: block.ID(), LayerID: layer}}}
		f.next.Hash = tortoise.OpinionHash(&f.next.Hash, false, f.next.Votes.Support)
	}
}

// backdate grows the network a hundredfold after some epochs. Then 3 % of its weight forges all of those epochs.
func (w *network) backdate(epochs int) {
	thiefUnits := 3 * w.onlineUnits()
	w.pass((epochs - 1) * w.epoch())
	w.do(func() {
		for _, i := range w.everyone {
			i.units *= 100
		}
	})
	w.pass(4 * w.epoch())
	f := &forgery{
		served: served{w.nodes[0]}, next: wire.Opinion{Hash: tortoise.OpinionHash(nil, false, nil)},
		lists: make(map[wire.LayerID][]wire.BallotID), blobs: make(map[wire.Hash32][]byte),
	}
	for publish := range wire.EpochID(epochs) {
		f.addEpoch(w.outsider(thiefUnits, publish+1))
	}
	forger := &liar{name: peertest.ID(99).String(), of: w.nodes[0]}
	forger.Store, forger.Unlimited = f, true
	w.do(func() { w.liar = forger })
}

func TestBackdated_MisleadsNoNodeThatJoins(t *testing.T) {
	story(t, shortEpoch, func(w *network) {
		w.launch(4, 4)
		w.backdate(w.window()/w.epoch() + 8)
		signed, configured := w.newcomer(), w.newcomer()
		configured.trustedLayer = w.nodes[0].hashed(w.layer - hour).String()
		w.resume(signed, configured)
		w.awaitOneLedger(w.epoch())
		w.outage(1, signed, configured)
		w.awaitOneLedger(w.epoch())

		// Without a server, or with a false hash, a node applies nothing and does not claim to be synced.
		mistaken, lonely := w.newcomer(), w.newcomer()
		mistaken.trustedLayer = bootstrap.TrustedLayer{Layer: w.layer - hour, Hash: wire.Hash32{1}}.String()
		w.resume(mistaken)
		w.pass(4)
		w.stop(w.nodes[0], w.nodes[1])
		w.resume(lonely)
		w.pass(hour)
		for _, n := range []*node{mistaken, lonely} {
			require.Equal(w.t, w.genesis, n.state.ledger.last)
			require.False(w.t, n.running.isSynced())
		}

		// The control shows that the forgery works.
		w.stop(mistaken, lonely)
		control := w.newcomer()
		w.do(func() { control.ignoresServers, w.launched, w.beyondLimits, w.final = true, false, true, nil })
		w.resume(control)
		w.pass(4)
		forged := control.state.ledger.applied[w.genesis+2].block
		require.NotZero(w.t, forged)
		require.NotEqual(w.t, signed.state.ledger.applied[w.genesis+2].block, forged)
	})
}
