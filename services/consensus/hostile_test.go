package consensus_test

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// voter is the only identity of a network: it has all slots.
type voter struct {
	w      *world
	seed   [32]byte
	id     wire.NodeID
	atx    activation.ATX
	set    wire.EpochActiveSet
	slots  uint32
	proofs map[wire.LayerID][]wire.VotingEligibility
}

func newVoter(t *testing.T) *voter {
	t.Helper()
	v := voterOf(newWorld(t, voterParams()))
	v.w.at(v.layer())
	v.w.start()
	v.join()
	return v
}

func voterParams() network.Params {
	params := network.Fastnet()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	params.LayerAverageSize = 2
	return params
}

func voterOf(w *world) *voter { return numberedVoter(w, 0) }

func numberedVoter(w *world, number byte) *voter {
	v := &voter{w: w, seed: [32]byte{7, number}}
	v.id = wire.NodeID(ed25519.NewKeyFromSeed(v.seed[:]).Public().(ed25519.PublicKey))
	v.atx = activation.ATX{ID: wire.ATXID{1, number}, PublishEpoch: 1, Node: v.id, Weight: 100, Ticks: 10, VRFNonce: 3}
	v.set = wire.EpochActiveSet{Epoch: 2, Set: []wire.ATXID{v.atx.ID}}
	v.slots = 8
	proofs := make([]wire.VrfSignature, v.slots)
	for j := range proofs {
		proofs[j] = vrf.Prove(v.seed, proposal.SlotMessage(wire.Beacon{1, 2, 3, 4}, 2, v.atx.VRFNonce, uint32(j)))
	}
	v.proofs = proposal.Schedule(proofs, 2, w.params.LayersPerEpoch)
	return v
}

// join gives the service what it needs for the voter's ballots.
func (v *voter) join() {
	v.w.t.Helper()
	v.w.addATX(v.atx)
	set := codec.MustEncode(&v.set)
	require.Equal(v.w.t, validation.Accept, v.w.offer(wire.HintActiveSet, v.set.Hash(), set).Action)
}

// layer is the first layer after genesis in which the voter has a slot and
// something to vote on.
func (v *voter) layer() wire.LayerID {
	for l := wire.LayerID(9); ; l++ {
		if len(v.proofs[l]) > 0 {
			return l
		}
	}
}

// ballot is a valid first ballot, which change may invalidate before it is signed.
func (v *voter) ballot(change func(*wire.Ballot)) (wire.Hash32, []byte) {
	layer := v.layer()
	b := &wire.Ballot{
		InnerBallot: wire.InnerBallot{
			Layer: layer, AtxID: v.atx.ID,
			EpochData: &wire.EpochData{
				ActiveSetHash: v.set.Hash(), Beacon: wire.Beacon{1, 2, 3, 4}, EligibilityCount: v.slots,
			},
		},
		SmesherID: v.id, EligibilityProofs: v.proofs[layer],
	}
	opinion := wire.HashATXList(nil)
	for l := v.w.genesis + 1; l < layer; l++ {
		b.Votes.Abstain = append(b.Votes.Abstain, l)
		h := wire.NewOpinionHasher(&opinion)
		h.Abstain()
		opinion = h.Sum()
	}
	b.OpinionHash = opinion
	change(b)
	rules := strict.Of(&v.w.params)
	b.OpinionHash = rules.BindProofs(b.Layer, b.OpinionHash, len(b.EligibilityProofs))
	id := v.w.params.Genesis.ID()
	body := append(append([]byte{}, id[:]...), byte(signing.Ballot))
	b.Signature = wire.EdSignature(ed25519.Sign(ed25519.NewKeyFromSeed(v.seed[:]), append(body, b.SignedBytes()...)))
	return wire.Pad32(b.ID()), codec.MustEncode(b)
}

func TestBallot_EquivocationIsReported(t *testing.T) {
	v := newVoter(t)
	hash, blob := v.ballot(func(*wire.Ballot) {})
	j := v.w.offer(wire.HintBallot, hash, blob)
	require.Equal(t, validation.Accept, j.Action, "%s %s", j.Rule, j.Detail)
	require.Empty(t, v.w.reported)
	require.Equal(t, validation.Accept, v.w.offer(wire.HintBallot, hash, blob).Action, "a known ballot")
	require.Empty(t, v.w.reported)
	other, second := v.ballot(func(b *wire.Ballot) {
		b.EpochData.Beacon = wire.Beacon{1, 2, 3, 4}
		b.EpochData.ActiveSetHash = v.set.Hash()
		b.Votes.Abstain = nil
		b.OpinionHash = v.unvoted()
	})
	j = v.w.offer(wire.HintBallot, other, second)
	require.Equal(t, validation.Accept, j.Action, "%s %s", j.Rule, j.Detail)
	select {
	case id := <-v.w.reported:
		require.Equal(t, v.id, id)
	case <-time.After(time.Minute):
		t.Fatal("the equivocation was not reported")
	}
	// The rows still show it to a service that starts later.
	v.w.stopService()
	v.w.start()
	require.Equal(t, v.id, <-v.w.reported)
	v.w.stopService()
}

// unvoted is the opinion of a ballot that votes against everything.
func (v *voter) unvoted() wire.Hash32 {
	opinion := wire.HashATXList(nil)
	for l := v.w.genesis + 1; l < v.layer(); l++ {
		opinion = wire.NewOpinionHasher(&opinion).Sum()
	}
	return opinion
}

func TestBallot_InvalidOnes(t *testing.T) {
	v := newVoter(t)
	cases := map[string]struct {
		change func(*wire.Ballot)
		action validation.Action
	}{
		"no_slots":            {func(b *wire.Ballot) { b.EpochData.EligibilityCount = 0 }, validation.Reject},
		"slot_count":          {func(b *wire.Ballot) { b.EpochData.EligibilityCount++ }, validation.Reject},
		"zero_beacon":         {func(b *wire.Ballot) { b.EpochData.Beacon = wire.Beacon{} }, validation.Reject},
		"no_epoch_data":       {func(b *wire.Ballot) { b.EpochData = nil }, validation.Reject},
		"no_atx":              {func(b *wire.Ballot) { b.AtxID = wire.ATXID{} }, validation.Reject},
		"no_proofs":           {func(b *wire.Ballot) { b.EligibilityProofs = nil }, validation.Reject},
		"vrf":                 {func(b *wire.Ballot) { b.EligibilityProofs[0].Sig[70] ^= 1 }, validation.Ignore},
		"undecodable_votes":   {func(b *wire.Ballot) { b.OpinionHash[0] ^= 1 }, validation.Ignore},
		"dependency_missing":  {func(b *wire.Ballot) { b.Votes.Base = wire.BallotID{9} }, validation.Ignore},
		"before_genesis":      {func(b *wire.Ballot) { b.Layer = 3 }, validation.Reject},
		"epoch_data_with_ref": {func(b *wire.Ballot) { b.RefBallot = wire.BallotID{9} }, validation.Reject},
	}
	for rule, c := range cases {
		hash, blob := v.ballot(func(b *wire.Ballot) {
			b.EligibilityProofs = append([]wire.VotingEligibility{}, b.EligibilityProofs...)
			c.change(b)
		})
		require.Empty(t, v.w.importBallots(t, fetched(hash, blob)), rule)
		j := v.w.offer(wire.HintBallot, hash, blob)
		require.Equal(t, rule, j.Rule, j.Detail)
		require.Equal(t, c.action, j.Action, rule)
	}
	for _, garbage := range [][]byte{nil, {1, 2, 3}, make([]byte, 1000)} {
		require.Equal(t, validation.Reject, v.w.offer(wire.HintBallot, wire.Hash32{}, garbage).Action)
		require.Equal(t, validation.Reject, v.w.offer(wire.HintActiveSet, wire.Hash32{}, garbage).Action)
		require.Equal(t, validation.Reject,
			v.w.importLayer(contract.LayerData{Layer: 8, Certificate: append([]byte{}, append(garbage, 1)...)}).Action)
	}
	hash, blob := v.ballot(func(*wire.Ballot) {})
	require.Equal(t, validation.Accept, v.w.offer(wire.HintBallot, hash, blob).Action)
	v.w.stopService()
}

func TestCertificate_AlteredIsRejected(t *testing.T) {
	name := vectors.Recordings(t)[0]
	r := readRecording(t, name)
	w := newWorld(t, r.params)
	w.at(w.genesis)
	w.start()
	r.feedBase(w)
	for _, l := range r.layers {
		if l.Layer <= w.genesis {
			continue
		}
		if c := r.certificates[l.Layer]; len(c) > 0 && c[0].Blob != nil {
			r.feed(w, l)
			blob := append([]byte{}, c[0].Blob...)
			blob[len(blob)-40] ^= 1
			j := w.importLayer(contract.LayerData{Layer: l.Layer, Certificate: blob})
			require.Equal(t, validation.Reject, j.Action)
			w.stopService()
			return
		}
		r.feed(w, l)
	}
	t.Fatal("the recording has no certificate")
}
