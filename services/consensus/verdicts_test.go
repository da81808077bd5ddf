package consensus_test

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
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
	v, plain := votedEpoch(t), func(*wire.Ballot) {}
	defer v.w.stopService()
	agreed, newest := v.propose(0, plain), v.propose(v.layer()+1, plain)
	v.requireBase(newest)
	v.requireBase(agreed, agreed)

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

func TestBallot_OfALaterEpochMakesNoBeaconAndNoProgress(t *testing.T) {
	params := voterParams()
	params.Beacon.SyncWeightUnits = 1
	v := voterOf(newWorld(t, params))
	v.w.at(v.w.genesis)
	v.w.start()
	v.join()
	_, r := v.send(func(*wire.Ballot) {})
	require.Equal(t, validation.Accept, r.Action, r)
	for _, layer := range []wire.LayerID{v.w.genesis, v.layer()} {
		tip, err := consensus.Progress(t.Context(), v.w.rows, layer)
		require.NoError(t, err)
		require.Equal(t, layer, tip.Latest)
		voted, err := consensus.HasBallots(t.Context(), v.w.rows, v.w.genesis, layer)
		require.NoError(t, err)
		require.Equal(t, layer == v.layer(), voted)

		v.w.stopService()
		v.w.at(layer)
		v.w.start()
		_, known := v.w.running.Engine().BeaconOf(2)
		require.Equal(t, layer == v.layer(), known)
	}
	v.w.stopService()
}

func TestRestart_InventedSlotsMakeNoBeacon(t *testing.T) {
	params := voterParams()
	params.Beacon.SyncWeightUnits = 2
	v := voterOf(newWorld(t, params))
	v.w.at(v.w.genesis) // the number of slots is trusted
	v.w.start()
	v.join()
	v.w.addATX(activation.ATX{ID: wire.ATXID{2}, PublishEpoch: 1, Node: wire.NodeID{2}, Weight: 1_000_000})
	v.propose(v.layer(), func(*wire.Ballot) {})
	v.propose(v.layer()+1, func(*wire.Ballot) {})
	v.w.stopService()
	v.w.at(v.w.params.FirstLayer(3) - 1)
	v.w.start()
	defer v.w.stopService()
	_, known := v.w.running.Engine().BeaconOf(2)
	require.False(t, known)
}

func TestBeacon_StrictRulesCountAnEquivocatorOnce(t *testing.T) {
	params := voterParams()
	params.RuleVersions = network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}
	params.Beacon.SyncWeightUnits = 1
	v := voterOf(newWorld(t, params))
	v.w.at(v.w.params.FirstLayer(3) - 1)
	v.w.start()
	v.join()
	// The voter has a quarter of the weight, and the quorum is a third.
	v.w.addATX(activation.ATX{ID: wire.ATXID{2}, PublishEpoch: 1, Node: wire.NodeID{2}, Weight: 3 * v.atx.Weight})
	require.NoError(t, v.w.running.Engine().Follow(t.Context()))
	for copies := 1; copies <= 60; copies++ {
		_, r := v.send(naming(v.w.storeSet(slices.Repeat(v.set.Set, copies))))
		require.Equal(t, validation.Accept, r.Action, r)
	}
	for _, when := range []string{"before a restart", "after a restart"} {
		_, known := v.w.running.Engine().BeaconOf(2)
		require.False(t, known, when)
		v.w.stopService()
		v.w.start()
	}
	v.w.stopService()
}

// propose has a ballot without votes stored, in the voter's first layer from one on.
func (v *voter) propose(from wire.LayerID, change func(*wire.Ballot)) hare.Accepted {
	var p wire.Proposal
	_, r := v.send(func(b *wire.Ballot) {
		b.Votes.Abstain, b.OpinionHash = nil, v.unvoted()
		for ; b.Layer < from || b.EligibilityProofs == nil; b.EligibilityProofs = v.proofs[b.Layer] {
			b.Layer, b.OpinionHash = b.Layer+1, wire.NewOpinionHasher(&b.OpinionHash).Sum()
		}
		change(b)
		p.Ballot = *b
	})
	require.Equal(v.w.t, validation.Accept, r.Action, r)
	return hare.Accepted{Proposal: &p}
}

// votedEpoch returns a voter whose epoch has just ended.
func votedEpoch(t *testing.T) *voter {
	v := voterOf(newWorld(t, voterParams()))
	v.w.at(v.w.params.FirstLayer(3))
	v.w.exec(`INSERT INTO consensus.beacons VALUES (2, '\x01020304')`)
	v.w.start()
	v.join()
	return v
}

// other returns a further voter with another weight.
func (v *voter) other(number byte, weight uint64) *voter {
	o := numberedVoter(v.w, number)
	o.atx.Weight = weight
	o.join()
	return o
}

func (v *voter) requireBase(want hare.Accepted, agreed ...hare.Accepted) {
	v.w.t.Helper()
	v.w.running.Engine().Agreed(agreed)
	opinion, _, err := v.w.running.Engine().Opinion(v.w.t.Context(), v.w.params.FirstLayer(3))
	require.NoError(v.w.t, err)
	require.Equal(v.w.t, want.Proposal.Ballot.ID(), opinion.Votes.Base)
}

func TestOpinion_BuildsOnTheLargestIdentityWhoseBallotCanBeServed(t *testing.T) {
	v, plain := votedEpoch(t), func(*wire.Ballot) {}
	defer v.w.stopService()
	small, large := v.propose(0, plain), v.other(1, 200).propose(0, plain)
	v.requireBase(large, small, large)

	v.w.exec("DELETE FROM consensus.activesets")
	liar := v.other(2, 300)
	pruned := liar.propose(0, naming(v.set.Hash()))
	v.requireBase(large, pruned)
	v.requireBase(large, liar.propose(pruned.Proposal.Layer+1, func(b *wire.Ballot) {
		b.Votes.Base = pruned.Proposal.Ballot.ID()
	}))
}
