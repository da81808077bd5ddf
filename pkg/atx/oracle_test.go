package atx

import (
	"math/big"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// This file and oracle_v2_test.go implement the rules of spec 04 §9 and §10 again, as
// ordered lists. For any combination of broken rules, both implementations must report
// the same rule, after the same verifications.

// ruleCheck is a rule and whether it is broken. Rules after a broken one are not evaluated.
type ruleCheck struct {
	rule Rule
	is   func() bool
}

func firstOf(list []ruleCheck) Rule {
	for _, b := range list {
		if b.is() {
			return b.rule
		}
	}
	return ""
}

// missing represents a missing dependency.
const missing Rule = "missing"

// oracle validates one ATX in a small world.
type oracle struct {
	*world
	requests scriptedProofs
	row      Row
}

const (
	oracleEpoch  = 5
	oracleLabels = 4
)

var (
	first, second = wire.ATXID{1}, wire.ATXID{2} // of alice and bob
	recent        = wire.ATXID{3}                // of bob, in the same epoch as the validated ATX
	wedding       = wire.ATXID{4}                // of alice with bob
	unknown       = wire.ATXID{9}
	aPoet         = wire.PoetProofRef{1}
)

func newOracle(version uint8, weddingEpoch wire.EpochID) *oracle {
	w := hostileWorld(version)
	w.Params.LabelsPerUnit, w.Params.TickSize, w.Params.MinNumUnits, w.Params.MaxNumUnits = oracleLabels, 10, 3, 40
	a, b := alice.NodeID(), bob.NodeID()
	w.state.rows = []Row{
		{
			ID: first, NodeID: a, PublishEpoch: 2, Commitment: &gold, EffectiveUnits: 10, Sequence: 1, VRFNonce: 77,
			BaseHeight: 5, Ticks: 6,
		},
		{ID: second, NodeID: b, PublishEpoch: 1, Commitment: &first, EffectiveUnits: 20, Ticks: 9},
		{ID: recent, NodeID: b, PublishEpoch: oracleEpoch},
		{ID: wedding, NodeID: a, PublishEpoch: weddingEpoch, Sequence: 2, Ticks: 1, EffectiveUnits: 12},
	}
	w.state.posts = []memPost{
		{first, 2, Post{NodeID: a, Units: 12}}, {second, 1, Post{NodeID: b, Units: 20}},
		{wedding, weddingEpoch, Post{NodeID: a, Units: 12, Previous: first}},
	}
	w.state.marriages = []Marriage{{ID: 1, ATX: wedding, NodeID: a}, {ID: 1, ATX: wedding, NodeID: b, Index: 1}}
	w.state.proofs[a] = []byte{1} // so that no evidence is searched, because there are no blobs
	return &oracle{world: w}
}

func (o *oracle) stored(id wire.ATXID) (Row, bool) {
	row, ok, _ := o.state.ATX(id)
	return row, ok
}

func (o *oracle) absent(ids ...wire.ATXID) bool {
	return slices.ContainsFunc(ids, func(id wire.ATXID) bool {
		_, ok := o.stored(id)
		return !ok && id != gold && id != wire.ATXID{}
	})
}

// young reports whether an ATX is not the golden one and not from an epoch before publish.
func (o *oracle) young(id wire.ATXID, publish wire.EpochID) bool {
	row, _ := o.stored(id)
	return id != gold && row.PublishEpoch >= publish
}

// badNonce verifies a nonce, if there is a threshold for its size.
func (o *oracle) badNonce(id wire.NodeID, commitment wire.ATXID, units uint32, perUnit, nonce uint64) bool {
	if uint64(units)*perUnit < 9 {
		return true
	}
	ok, _ := o.requests.Nonce(post.NonceClaim{
		NodeID: id, CommitmentATX: commitment, NumUnits: units, LabelsPerUnit: perUnit, Nonce: nonce,
	})
	return !ok
}

func (o *oracle) badPost(
	id wire.NodeID, commitment wire.ATXID, challenge wire.Hash32, units uint32, p *wire.PostV1, all bool,
) bool {
	found, _ := o.requests.Post(PostCheck{
		Statement: post.Statement{NodeID: id, CommitmentATX: commitment, Challenge: challenge, NumUnits: units},
		Post:      p, All: all,
	})
	return !found.Valid
}

// weigh adds the weight of one NIPoST: units must not exceed 32 bits, and the product
// must not exceed 64.
func (o *oracle) weigh(units uint32, leaves uint64) bool {
	ticks := leaves / o.Params.TickSize
	product := new(big.Int).Mul(big.NewInt(int64(units)), new(big.Int).SetUint64(ticks))
	if !product.IsUint64() || uint64(o.row.EffectiveUnits)+uint64(units) >= 1<<32 {
		return true
	}
	o.row.EffectiveUnits += units
	o.row.Weight += product.Uint64()
	return false
}

// v1 implements spec 04 §9.
func (o *oracle) v1(a *wire.ActivationTxV1) Rule {
	initial := a.PrevATXID == wire.ATXID{}
	commitment, id := gold, alice.NodeID()
	if initial && a.CommitmentATXID != nil {
		commitment = *a.CommitmentATXID
	}
	var ref wire.PoetProofRef
	var perUnit, nonce uint64
	if a.NIPost != nil {
		ref, perUnit = a.NIPost.PostMetadata.PoetRef(), a.NIPost.PostMetadata.LabelsPerUnit
	}
	if a.VRFNonce != nil {
		nonce = *a.VRFNonce
	}
	prev, _ := o.stored(a.PrevATXID)
	declared, hasUnits, _ := o.state.Units(a.PrevATXID, id)
	proof, hasPoet := o.state.poets[ref]
	o.row = Row{EffectiveUnits: 0, VRFNonce: nonce}
	return firstOf([]ruleCheck{
		{RuleNoNIPost, func() bool { return a.NIPost == nil }},
		{RulePublishEpoch, func() bool { return a.PublishEpoch > oracleEpoch+1 }},
		{RuleEmptyPositioning, func() bool { return a.PositioningATXID == wire.ATXID{} }},
		{RuleInitialPostMissing, func() bool { return initial && a.InitialPost == nil }},
		{RuleNodeIDMissing, func() bool { return initial && a.NodeID == nil }},
		{RuleVRFNonceMissing, func() bool { return initial && a.VRFNonce == nil }},
		{RuleCommitmentMissing, func() bool { return initial && a.CommitmentATXID == nil }},
		{RuleEmptyCommitment, func() bool { return initial && commitment == wire.ATXID{} }},
		{RuleSequenceNotZero, func() bool { return initial && a.Sequence != 0 }},
		{RuleVRFNonce, func() bool {
			return initial && (perUnit < oracleLabels || o.badNonce(id, commitment, a.NumUnits, perUnit, nonce))
		}},
		{RuleInitialPost, func() bool {
			return initial && o.badPost(id, commitment, wire.Hash32{}, a.NumUnits, a.InitialPost, true)
		}},
		{RuleNodeIDPresent, func() bool { return !initial && a.NodeID != nil }},
		{RuleInitialPostPresent, func() bool { return !initial && a.InitialPost != nil }},
		{RuleCommitmentPresent, func() bool { return !initial && a.CommitmentATXID != nil }},
		{missing, func() bool { return !hasPoet || o.absent(a.PrevATXID, a.PositioningATXID, commitment) }},
		{RuleCommitmentEpoch, func() bool { return initial && o.young(commitment, a.PublishEpoch) }},
		{RulePreviousGolden, func() bool { return a.PrevATXID == gold }},
		{RulePreviousOfOther, func() bool { return !initial && prev.NodeID != id }},
		{RulePreviousEpoch, func() bool { return !initial && prev.PublishEpoch >= a.PublishEpoch }},
		{RuleSequence, func() bool { return !initial && a.Sequence != prev.Sequence+1 }},
		{RuleVRFNonce, func() bool {
			if a.VRFNonce == nil {
				o.row.VRFNonce = prev.VRFNonce
			}
			if initial || a.VRFNonce == nil && a.NumUnits <= prev.EffectiveUnits {
				return false
			}
			return perUnit < oracleLabels || o.badNonce(id, commitment, a.NumUnits, perUnit, o.row.VRFNonce)
		}},
		{RulePreviousWithoutID, func() bool { return !initial && !hasUnits }},
		{RulePositioningEpoch, func() bool { return o.young(a.PositioningATXID, a.PublishEpoch) }},
		{RuleNumUnits, func() bool { return a.NumUnits < 3 || a.NumUnits > 40 }},
		{RuleLabelsPerUnit, func() bool { return perUnit < oracleLabels }},
		{RulePost, func() bool {
			return o.badPost(id, commitment, wire.Hash32(ref), a.NumUnits, a.NIPost.Post, false)
		}},
		{RuleMembership, func() bool { return proof.Statement != a.NIPostChallengeV1.Hash() }},
		{RuleWeight, func() bool {
			units := a.NumUnits
			if !initial {
				units = min(units, declared)
			}
			return o.weigh(units, proof.Leaves)
		}},
	})
}

// usually generates the first value most of the time.
func usually[T any](t *rapid.T, name string, values ...T) T {
	if i := rapid.IntRange(0, 3*len(values)).Draw(t, name); i < len(values) {
		return values[i]
	}
	return values[0]
}

func present[T any](t *rapid.T, name string, want bool, value T) *T {
	if usually(t, name, want, !want) {
		return &value
	}
	return nil
}

func anyPost(t *rapid.T) wire.PostV1 {
	return wire.PostV1{Nonce: usually(t, "post", uint32(1), invalidPostNonce)}
}

func anyNonce(t *rapid.T) uint64 { return usually(t, "nonce", uint64(1), invalidVRFNonce) }

func anyUnits(t *rapid.T) uint32 {
	return usually[uint32](t, "units", 10, 0, 1, 2, 3, 11, 12, 13, 40, 41)
}

func anyLeaves(t *rapid.T) uint64 { return usually[uint64](t, "leaves", 95, 0, 9, 1<<64-1) }

func anyV1(t *rapid.T) *wire.ActivationTxV1 {
	a := &wire.ActivationTxV1{SmesherID: alice.NodeID()}
	a.PublishEpoch = usually[wire.EpochID](t, "publish", oracleEpoch, 1, 2, 3, oracleEpoch+1, oracleEpoch+2)
	initial := rapid.Bool().Draw(t, "initial")
	if !initial {
		a.PrevATXID = usually(t, "previous", first, second, recent, wedding, unknown, gold)
		a.Sequence = 2
	}
	a.Sequence = usually(t, "sequence", a.Sequence, 0, 1, 3)
	a.PositioningATXID = usually(t, "positioning", second, first, recent, gold, unknown, wire.ATXID{})
	a.CommitmentATXID = present(t, "commitment", initial,
		usually(t, "commitment atx", gold, first, recent, unknown, wire.ATXID{}))
	a.InitialPost = present(t, "initial post", initial, anyPost(t))
	a.NodeID = present(t, "node id", initial, bob.NodeID())
	a.VRFNonce = present(t, "vrf nonce", initial, anyNonce(t))
	a.NumUnits = anyUnits(t)
	p := anyPost(t)
	a.NIPost = present(t, "nipost", true, wire.NIPostV1{Post: &p, PostMetadata: &wire.PostMetadataV1{
		Challenge:     bytesOf(usually(t, "poet", aPoet, wire.PoetProofRef{2})),
		LabelsPerUnit: usually[uint64](t, "labels", oracleLabels, oracleLabels-1, oracleLabels+1),
	}})
	return a
}

func bytesOf(ref wire.PoetProofRef) []byte { return ref[:] }

// compare validates the message and compares the result with the oracle's.
func (o *oracle) compare(t *rapid.T, m *Message, want Rule) Outcome {
	m.SetSignature(true)
	out := o.Process(m, Source{Sync: true, Expected: wire.Hash32(m.ID)}, oracleEpoch, o.state, o.proofs)
	got := RuleOf(out.Err)
	if !out.Missing.Empty() {
		got = missing
	}
	require.Equal(t, want, got, "%v", out.Err)
	require.Equal(t, o.requests.nonces, o.proofs.nonces)
	require.Equal(t, o.requests.posts, o.proofs.posts)
	if want == "" {
		require.Equal(t, validation.Accept, out.Action)
		row := out.Effects.Row
		require.Equal(t, o.row, Row{
			EffectiveUnits: row.EffectiveUnits, VRFNonce: row.VRFNonce, BaseHeight: row.BaseHeight,
			Ticks: row.Ticks, Weight: row.Weight,
		})
	}
	return out
}

func (o *oracle) rise(positioning wire.ATXID, ticks uint64) {
	if row, ok := o.stored(positioning); ok {
		o.row.BaseHeight = row.BaseHeight + row.Ticks
	}
	o.row.Ticks = ticks
}

func TestProcess_MatchesOracleV1(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o := newOracle(Version1, 2)
		a := anyV1(t)
		leaves := anyLeaves(t)
		o.state.poets[aPoet] = PoetProof{Leaves: leaves, Statement: a.NIPostChallengeV1.Hash()}
		if rapid.IntRange(0, 9).Draw(t, "foreign statement") == 0 {
			o.state.poets[aPoet] = PoetProof{Leaves: leaves}
		}
		m, err := Decode(codec.MustEncode(a), o.Params.Versions)
		require.NoError(t, err)
		want := o.v1(m.V1)
		o.rise(a.PositioningATXID, leaves/10)
		o.compare(t, m, want)
	})
}
