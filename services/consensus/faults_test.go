package consensus_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// offerFails requires an internal error, which does not count against the peer, with each fault.
func (w *world) offerFails(kind wire.Hint, hash wire.Hash32, body []byte, faults ...storetest.Fault) {
	w.t.Helper()
	for _, fault := range faults {
		fault.During(w.t, w.rows, func() {
			r, err := bus.Request(w.requester, w.gossip, contract.SyncIn(kind),
				contract.FetchedObject{Peer: "peer", Hash: hash, Body: body})
			require.ErrorIs(w.t, err, bus.Internal, "%v: %v", fault, r)
		})
	}
}

func TestBallot_HasNoResultWhileATableFails(t *testing.T) {
	v := newVoter(t)
	w := v.w
	defer w.stopService()
	hash, blob := v.ballot(func(b *wire.Ballot) { b.AtxID = wire.ATXID{9} })
	w.offerFails(wire.HintBallot, hash, blob, storetest.Missing("activation.atxs"))

	hash, blob = v.ballot(func(*wire.Ballot) {})
	w.offerFails(wire.HintBallot, hash, blob,
		storetest.Missing("consensus.activesets"), storetest.Missing("consensus.pieces"),
		storetest.Missing("consensus.ballots"), storetest.Full("consensus.ballots"))
	storetest.Full("consensus.ballots").During(t, w.rows, func() {
		_, err := bus.Request(t.Context(), w.gossip, contract.ImportBallots(),
			contract.BallotChain{Ballots: []contract.FetchedBallot{fetched(hash, blob)}})
		require.ErrorIs(t, err, bus.Internal)
	})
	require.Equal(t, validation.Accept, w.offer(wire.HintBallot, hash, blob).Action)

	hash, blob = v.ballot(func(b *wire.Ballot) { b.Votes.Abstain, b.OpinionHash = nil, v.unvoted() })
	w.offerFails(wire.HintBallot, hash, blob, storetest.Full("consensus.equivocations"))
	require.Equal(t, 1, w.storedBallots(), "a second ballot is stored only with its proof")
	require.Equal(t, validation.Accept, w.offer(wire.HintBallot, hash, blob).Action)
	require.Len(t, w.reported, 1)
}

func TestActiveSet_IsAcceptedOnlyWhenStoredUnderItsHash(t *testing.T) {
	w := newVoter(t).w
	defer w.stopService()
	set := wire.EpochActiveSet{Epoch: 2, Set: []wire.ATXID{{2}}}
	body := codec.MustEncode(&set)
	require.Equal(t, validation.Reject, w.offer(wire.HintActiveSet, wire.Hash32{1}, body).Action)
	require.Equal(t, []validation.Missing{{Hint: wire.HintATX, Hash: wire.Hash32{2}}},
		w.offer(wire.HintActiveSet, set.Hash(), body).Missing)
	w.addATXs(2, set.Set)
	w.offerFails(wire.HintActiveSet, set.Hash(), body, storetest.Full("consensus.activesets"))
	require.Equal(t, validation.Accept, w.offer(wire.HintActiveSet, set.Hash(), body).Action)
}
