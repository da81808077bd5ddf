package atx

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/testutil/merkletest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// v2 implements spec 04 §10.
func (o *oracle) v2(a *wire.ActivationTxV2) Rule {
	initial, merged, id := a.Initial != nil, a.MarriageATX != nil, alice.NodeID()
	solo := !merged && len(a.NiPosts) == 1 && len(a.NiPosts[0].Posts) == 1
	set := []wire.NodeID{id}
	if merged {
		set = []wire.NodeID{id, bob.NodeID()}
	}
	var indices []uint32
	var declared uint32
	for _, n := range a.NiPosts {
		for _, p := range n.Posts {
			indices, declared = append(indices, p.MarriageIndex), declared+p.NumUnits
		}
	}
	refs := slices.Clone(a.PreviousATXs)
	for _, c := range a.Marriages {
		refs = append(refs, c.ReferenceAtx)
	}
	if initial {
		refs = append(refs, a.Initial.CommitmentATX)
	}
	if merged {
		refs = append(refs, *a.MarriageATX)
	}
	wed, _ := o.stored(wedding)
	o.row = Row{VRFNonce: a.VRFNonce}
	return firstOf(slices.Concat([]ruleCheck{
		{RuleEmptyPositioning, func() bool { return a.PositioningATX == wire.ATXID{} }},
		{RuleNoSelfMarriage, func() bool {
			return len(a.Marriages) > 0 && !slices.ContainsFunc(a.Marriages, func(c wire.MarriageCertificate) bool {
				return c.ReferenceAtx == wire.ATXID{}
			})
		}},
		{RulePublishEpoch, func() bool { return a.PublishEpoch > oracleEpoch+1 }},
		{RuleSoloOneNIPost, func() bool { return !merged && len(a.NiPosts) != 1 }},
		{RuleSoloOnePost, func() bool { return !merged && len(a.NiPosts[0].Posts) != 1 }},
		{RuleSoloPrevIndex, func() bool { return solo && a.NiPosts[0].Posts[0].PrevATXIndex != 0 }},
		{RuleInitialMarriageATX, func() bool { return initial && merged }},
		{RuleCommitmentMissing, func() bool { return initial && a.Initial.CommitmentATX == wire.ATXID{} }},
		{RuleInitialPrevious, func() bool { return initial && len(a.PreviousATXs) > 0 }},
		{RuleVRFNonce, func() bool {
			return initial && o.badNonce(id, a.Initial.CommitmentATX, declared, oracleLabels, a.VRFNonce)
		}},
		{RuleInitialPost, func() bool {
			return initial && o.badPost(id, a.Initial.CommitmentATX, wire.Hash32{}, declared, &a.Initial.Post, true)
		}},
	}, o.previousV2(a), []ruleCheck{
		{RuleMergedMarriages, func() bool { return merged && len(a.Marriages) > 0 }},
		{RuleMarriageIndexTwice, func() bool {
			return merged && len(slices.Compact(slices.Sorted(slices.Values(indices)))) < len(indices)
		}},
		{RuleSoloOnePrevious, func() bool { return !initial && !merged && len(a.PreviousATXs) != 1 }},
		{missing, func() bool {
			return o.absent(append(refs, a.PositioningATX)...) ||
				slices.ContainsFunc(a.NiPosts, func(n wire.NiPostsV2) bool {
					_, ok := o.state.poets[n.Challenge]
					return !ok
				})
		}},
		{RulePositioningEpoch, func() bool { return o.young(a.PositioningATX, a.PublishEpoch) }},
	}, o.spousesV2(a), []ruleCheck{
		{RuleCommitmentEpoch, func() bool { return initial && o.young(a.Initial.CommitmentATX, a.PublishEpoch) }},
		{RulePreviousEpoch, func() bool {
			return slices.ContainsFunc(a.PreviousATXs, func(id wire.ATXID) bool { return o.young(id, a.PublishEpoch) })
		}},
		{RuleMarriageATX, func() bool { return merged && *a.MarriageATX != wedding }},
		{RuleMarriageRecent, func() bool { return merged && wed.PublishEpoch+2 > a.PublishEpoch }},
	}, o.postsV2(a, set), []ruleCheck{
		{RuleSignerNotIncluded, func() bool { return !initial && !slices.Contains(indices, 0) }},
		{RuleVRFNonce, func() bool { return !initial && o.badNonce(id, gold, declared, oracleLabels, a.VRFNonce) }},
	}))
}

// previousV2 checks the previous ATXs in order.
func (o *oracle) previousV2(a *wire.ActivationTxV2) (list []ruleCheck) {
	for _, id := range a.PreviousATXs {
		list = append(list,
			ruleCheck{RulePreviousEmpty, func() bool { return id == wire.ATXID{} }},
			ruleCheck{RulePreviousGolden, func() bool { return id == gold }})
	}
	return list
}

func (o *oracle) spousesV2(a *wire.ActivationTxV2) (list []ruleCheck) {
	var before []wire.NodeID
	for _, c := range a.Marriages {
		id := alice.NodeID()
		if row, ok := o.stored(c.ReferenceAtx); ok {
			id = row.NodeID
		}
		others := slices.Clone(before)
		before = append(before, id)
		list = append(list,
			ruleCheck{RuleReferenceGolden, func() bool { return c.ReferenceAtx == gold }},
			ruleCheck{RuleMarriageSignature, func() bool {
				return !o.Verifier.Verify(signing.Marriage, id, a.SmesherID[:], c.Signature)
			}},
			ruleCheck{RuleMarriageTwice, func() bool { return slices.Contains(others, id) }})
	}
	return list
}

// postsV2 implements spec 04 §10.16–19 and 21.
func (o *oracle) postsV2(a *wire.ActivationTxV2, set []wire.NodeID) (list []ruleCheck) {
	var members, weights, proofs []ruleCheck
	for i := range a.NiPosts {
		n := &a.NiPosts[i]
		var units uint32
		proof := o.state.poets[n.Challenge]
		for j := range n.Posts {
			p := &n.Posts[j]
			var owner wire.NodeID
			list = append(list,
				ruleCheck{RuleMarriageIndex, func() bool { return p.MarriageIndex >= uint32(len(set)) }},
				ruleCheck{RulePrevIndex, func() bool {
					owner = set[p.MarriageIndex]
					return a.Initial == nil && p.PrevATXIndex >= uint32(len(a.PreviousATXs))
				}},
				ruleCheck{RulePreviousWithoutID, func() bool {
					effective := p.NumUnits
					if a.Initial == nil {
						declared, ok, _ := o.state.Units(a.PreviousATXs[p.PrevATXIndex], owner)
						if !ok {
							return true
						}
						effective = min(effective, declared)
					}
					units += effective
					return false
				}})
			proofs = append(proofs, ruleCheck{RulePost, func() bool {
				commitment := gold
				if a.Initial != nil {
					commitment = a.Initial.CommitmentATX
				} else if owner == bob.NodeID() {
					commitment = first
				}
				return o.badPost(owner, commitment, wire.Hash32(n.Challenge), p.NumUnits, &p.Post, false)
			}})
		}
		members = append(members, ruleCheck{RuleMembership, func() bool {
			indices, leaves := membersV2(a, n)
			ok, err := merkletest.Verify(merkletest.Blake3, indices, leaves, n.Membership.Nodes, proof.Statement[:])
			return err != nil || !ok
		}})
		weights = append(weights, ruleCheck{RuleWeight, func() bool { return o.weigh(units, proof.Leaves) }})
	}
	return slices.Concat(list, members, weights, proofs)
}

// membersV2 returns the challenges of a NIPoST's posts; of several with the same leaf,
// the first is used.
func membersV2(a *wire.ActivationTxV2, n *wire.NiPostsV2) (indices []uint64, leaves [][]byte) {
	challenges := map[uint64][]byte{}
	for _, p := range n.Posts {
		c := wire.NIPostChallengeV2{PublishEpoch: a.PublishEpoch, PositioningATXID: a.PositioningATX}
		if a.Initial != nil {
			c.InitialPost = &a.Initial.Post
		} else if p.PrevATXIndex < uint32(len(a.PreviousATXs)) {
			c.PrevATXID = a.PreviousATXs[p.PrevATXIndex]
		}
		if _, twice := challenges[p.MembershipLeafIndex]; !twice {
			hash := c.Hash()
			challenges[p.MembershipLeafIndex] = hash[:]
			indices = append(indices, p.MembershipLeafIndex)
		}
	}
	slices.SortFunc(indices, cmp.Compare[uint64])
	for _, i := range indices {
		leaves = append(leaves, challenges[i])
	}
	return indices, leaves
}

func anyV2(t *rapid.T) *wire.ActivationTxV2 {
	initial, merged := rapid.Bool().Draw(t, "initial"), rapid.Bool().Draw(t, "merged")
	merged = merged && !initial
	a := &wire.ActivationTxV2{
		SmesherID:      alice.NodeID(),
		PublishEpoch:   usually[wire.EpochID](t, "publish", oracleEpoch, 1, 2, 3, oracleEpoch+1, oracleEpoch+2),
		PositioningATX: usually(t, "positioning", second, first, recent, gold, unknown, wire.ATXID{}),
		Initial: present(t, "initial parts", initial, wire.InitialAtxPartsV2{
			CommitmentATX: usually(t, "commitment", gold, first, recent, unknown, wire.ATXID{}), Post: anyPost(t),
		}),
		VRFNonce:    anyNonce(t),
		MarriageATX: present(t, "marriage", merged, usually(t, "marriage atx", wedding, first, unknown)),
	}
	niposts, posts, previous := 1, 1, 1
	if merged {
		niposts, posts, previous = rapid.IntRange(1, 2).Draw(t, "niposts"), rapid.IntRange(1, 2).Draw(t, "posts"), 2
	}
	if initial {
		previous = 0
	}
	for i := range usually(t, "previous atxs", previous, 0, 1, 2) {
		a.PreviousATXs = append(a.PreviousATXs, usually(t, "previous", []wire.ATXID{first, second}[i], first, second,
			recent, wedding, unknown, gold, wire.ATXID{}))
	}
	index := uint32(0)
	for range usually(t, "niposts", niposts, 0, 1, 2) {
		n := wire.NiPostsV2{Challenge: usually(t, "poet", aPoet, wire.PoetProofRef{2}, wire.PoetProofRef{3})}
		for range usually(t, "posts", posts, 0, 1, 2) {
			n.Posts = append(n.Posts, wire.SubPostV2{
				MarriageIndex:       usually(t, "marriage index", index, 0, 1, 2),
				PrevATXIndex:        usually(t, "previous index", index, 0, 1, 2),
				MembershipLeafIndex: rapid.Uint64Max(1).Draw(t, "leaf"), Post: anyPost(t), NumUnits: anyUnits(t),
			})
			index++
		}
		a.NiPosts = append(a.NiPosts, n)
	}
	for i := range usually(t, "marriages", 0, 2, 1, 3) {
		a.Marriages = append(a.Marriages, anyCertificate(t, i))
	}
	return a
}

// anyCertificate is usually the certificate of alice, then of bob.
func anyCertificate(t *rapid.T, i int) wire.MarriageCertificate {
	key, reference := alice, wire.ATXID{}
	if i > 0 {
		key, reference = bob, second
	}
	publisher := usually(t, "publisher", alice, bob).NodeID()
	sig, err := key.Sign(nil, signing.SignMarriage{Publisher: publisher})
	require.NoError(t, err)
	return wire.MarriageCertificate{
		ReferenceAtx: usually(t, "reference", reference, first, second, unknown, gold, wire.ATXID{}), Signature: sig,
	}
}

// settle sets a statement for which most membership proofs are valid.
func (o *oracle) settle(t *rapid.T, a *wire.ActivationTxV2) {
	for _, ref := range []wire.PoetProofRef{aPoet, {2}} {
		proof := PoetProof{Leaves: anyLeaves(t)}
		for i := range a.NiPosts {
			if a.NiPosts[i].Challenge != ref || len(a.NiPosts[i].Posts) == 0 {
				continue
			}
			_, leaves := membersV2(a, &a.NiPosts[i])
			proof.Statement = wire.Hash32(merkletest.Root(merkletest.Blake3, leaves))
		}
		o.state.poets[ref] = proof
	}
}

func TestProcess_MatchesOracleV2(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o := newOracle(Version2, usually[wire.EpochID](t, "wedding", 3, 4))
		a := anyV2(t)
		o.settle(t, a)
		m, err := Decode(codec.MustEncode(a), o.Params.Versions)
		require.NoError(t, err)
		want := o.v2(m.V2)
		var ticks []uint64
		for i := range a.NiPosts {
			ticks = append(ticks, o.state.poets[a.NiPosts[i].Challenge].Leaves/10)
		}
		o.rise(a.PositioningATX, slices.Min(append(ticks, 1<<64-1)))
		o.compare(t, m, want)
	})
}
