package consensus_test

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

// send offers a ballot, and returns its hash with the result.
func (v *voter) send(change func(*wire.Ballot)) (wire.Hash32, validation.Result) {
	hash, blob := v.ballot(change)
	return hash, v.w.offer(wire.HintBallot, hash, blob)
}

func naming(set wire.Hash32) func(*wire.Ballot) {
	return func(b *wire.Ballot) { b.EpochData.ActiveSetHash = set }
}

func TestBallot_EachOneRetainsItsSet(t *testing.T) {
	v := newVoter(t)
	defer v.w.stopService()
	v.w.at(v.w.params.FirstLayer(3)) // the number of slots is trusted
	for copies := 1; copies <= 9; copies++ {
		_, r := v.send(naming(v.w.storeSet(slices.Repeat(v.set.Set, copies))))
		require.Equal(t, validation.Accept, r.Action, r)
	}
	var retained int
	require.NoError(t, v.w.rows.QueryRow(t.Context(),
		"SELECT count(*) FROM consensus.activesets WHERE peer IS NULL AND named = 2").Scan(&retained))
	require.Equal(t, 9, retained)
}

func TestReview_HasDelayedBallotsAndThoseThatBuildOnThem(t *testing.T) {
	v := newVoter(t)
	defer v.w.stopService()
	v.send(naming(wire.Hash32{1}))
	v.send(naming(wire.Hash32{2}))
	require.Empty(t, v.w.running.Engine().Review(0).Delayed)
	base, _ := v.ballot(naming(wire.Hash32{3}))
	tip, _ := v.send(func(b *wire.Ballot) { b.Votes.Base = wire.BallotID(base[:]) })
	v.send(naming(wire.Hash32{3}))
	require.Equal(t, []wire.Hash32{base, tip}, v.w.running.Engine().Review(0).Delayed)
}

func TestReview_WeighsRefusedBallotsByTheirCause(t *testing.T) {
	v := voterOf(newWorld(t, voterParams()))
	v.w.at(v.layer())
	v.w.exec(`INSERT INTO consensus.beacons VALUES (2, '\x01020304')`)
	v.w.start()
	defer v.w.stopService()
	v.join()
	refused := func() map[proposal.Rule]float64 { return v.w.running.Engine().Review(v.layer()).Refused }
	base, _ := v.send(func(b *wire.Ballot) { b.Layer-- })
	v.send(func(b *wire.Ballot) { b.Votes.Base = wire.BallotID(base[:]) })
	share := float64(len(v.proofs[v.layer()])) / float64(v.w.params.LayerAverageSize)
	require.Equal(t, map[proposal.Rule]float64{proposal.RuleUndecodableVotes: share}, refused())

	v.send(func(b *wire.Ballot) { b.EligibilityProofs = []wire.VotingEligibility{{}} })
	require.Equal(t, map[proposal.Rule]float64{proposal.RuleVRF: 0}, refused(), "invented slots have no weight")
	v.send(func(b *wire.Ballot) { b.Votes.Base = wire.BallotID{1} })
	v.send(func(*wire.Ballot) {})
	require.Empty(t, refused(), "a later copy was accepted")
}

// The voter's ballot is the newest, but only this node may have it.
func TestOpinion_BuildsOnWhatHareHasAgreedOn(t *testing.T) {
	v := voterOf(newWorld(t, voterParams()))
	v.w.at(v.w.params.FirstLayer(3))
	v.w.exec(`INSERT INTO consensus.beacons VALUES (2, '\x01020304')`)
	v.w.start()
	defer v.w.stopService()
	v.join()
	var agreed wire.Proposal
	v.send(func(b *wire.Ballot) {
		b.Votes.Abstain, b.OpinionHash = nil, v.unvoted()
		agreed.Ballot = *b
	})
	newest, r := v.send(func(b *wire.Ballot) {
		b.Votes.Abstain, b.OpinionHash = nil, v.unvoted()
		for b.EligibilityProofs = nil; b.EligibilityProofs == nil; b.EligibilityProofs = v.proofs[b.Layer] {
			b.Layer, b.OpinionHash = b.Layer+1, wire.NewOpinionHasher(&b.OpinionHash).Sum()
		}
	})
	require.Equal(t, validation.Accept, r.Action, r)
	base := func() wire.Hash32 {
		opinion, _, err := v.w.running.Engine().Opinion(t.Context(), v.w.params.FirstLayer(3))
		require.NoError(t, err)
		return wire.Pad32(opinion.Votes.Base)
	}
	require.Equal(t, newest, base())
	v.w.running.Engine().Agreed([]hare.Accepted{{Proposal: &agreed}})
	require.Equal(t, wire.Pad32(agreed.Ballot.ID()), base())

	// An equivocation in hare changes nothing for the tortoise, also when its proof returns by the feed.
	proof := new(wire.HareProof)
	proof.Messages[0].SmesherID = v.id
	v.w.running.Engine().ReportMalfeasance(t.Context(),
		&wire.MalfeasanceProof{Type: wire.HareEquivocation, Data: proof})
	v.w.exec("INSERT INTO activation.malicious VALUES (1, $1, 1) ON CONFLICT DO NOTHING", v.id[:])
	v.w.addATX(activation.ATX{ID: wire.ATXID{2}, PublishEpoch: 2, Node: v.id, Weight: 100})
	require.NoError(t, v.w.running.Engine().Follow(t.Context()))
	require.True(t, v.w.running.Engine().IsMalicious(v.id))
	require.False(t, v.w.running.Engine().TortoiseStatus().LocalThreshold.IsZero())
}

func TestSuspect_IsExcludedFromHare(t *testing.T) {
	params := voterParams()
	params.ATXVersions = []network.ATXVersion{{Epoch: 1, Version: 2}}
	w, twice, partner := indexWorldOf(t, params), wire.NodeID{1}, wire.NodeID{2}
	w.exec("INSERT INTO activation.malfeasance_v2 VALUES ($1, NULL, 5), ($2, 1, 5)", twice[:], partner[:])
	w.start()
	defer w.stopService()
	require.NoError(t, w.running.Engine().Follow(t.Context()))
	require.True(t, w.running.Engine().IsMalicious(twice))
	require.False(t, w.running.Engine().IsMalicious(partner), "it has signed no ATX since")
}

func TestRestart_WithABlockOfTheLastLayer(t *testing.T) {
	w := indexWorld(t)
	w.addBlock(codec.MustEncode(&wire.Block{InnerBlock: wire.InnerBlock{LayerIndex: math.MaxUint32}}))
	w.start()
	w.stopService()
}

func TestRestart_BetweenACertificateAndItsBlock(t *testing.T) {
	w := indexWorld(t)
	block := &wire.Block{InnerBlock: wire.InnerBlock{LayerIndex: w.genesis + 1}}
	id := block.ID()
	w.exec("INSERT INTO consensus.certificates VALUES ($1, $2, NULL, true)", int64(block.LayerIndex), id[:])
	w.at(w.genesis + 2)
	w.start()
	defer w.stopService()
	require.Equal(t, []wire.BlockID{id}, w.process(w.genesis+1).Missing, "the sync does not ask for it again")
	w.addBlock(codec.MustEncode(block))
	require.Empty(t, w.process(w.genesis+1).Missing)
	opinion, _, err := w.running.Engine().Opinion(t.Context(), w.genesis+2)
	require.NoError(t, err)
	require.Equal(t, []wire.Vote{{ID: id, LayerID: block.LayerIndex}}, opinion.Votes.Support)
}

func TestBallot_NamesAPrunedSetAfterARestart(t *testing.T) {
	v := newVoter(t)
	v.send(func(*wire.Ballot) {})
	v.w.stopService()
	v.w.exec("DELETE FROM consensus.activesets")
	v.w.start()
	defer v.w.stopService()
	_, r := v.send(func(b *wire.Ballot) { b.Votes.Abstain, b.OpinionHash = nil, v.unvoted() })
	require.Equal(t, validation.Accept, r.Action, r)
}

func TestActiveSet_StoredWithAFalseEpochIsFetchedAgain(t *testing.T) {
	v := newVoter(t)
	defer v.w.stopService()
	v.w.exec("UPDATE consensus.activesets SET epoch = 777")
	_, r := v.send(func(*wire.Ballot) {})
	require.Equal(t, []validation.Missing{{Hint: wire.HintActiveSet, Hash: v.set.Hash()}}, r.Missing)
	v.w.storeSet(v.set.Set)
	_, r = v.send(func(*wire.Ballot) {})
	require.Equal(t, validation.Accept, r.Action, r)
}

func TestBallot_OfALaterEpochMakesNoBeacon(t *testing.T) {
	params := voterParams()
	params.Beacon.SyncWeightUnits = 1
	v := voterOf(newWorld(t, params))
	v.w.at(v.w.genesis)
	v.w.start()
	v.join()
	_, r := v.send(func(*wire.Ballot) {})
	require.Equal(t, validation.Accept, r.Action, r)
	for _, layer := range []wire.LayerID{v.w.genesis, v.layer()} {
		v.w.stopService()
		v.w.at(layer)
		v.w.start()
		_, known := v.w.running.Engine().BeaconOf(2)
		require.Equal(t, layer == v.layer(), known)
	}
	v.w.stopService()
}
