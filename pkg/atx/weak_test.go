package atx

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestProcess_RejectsWeakPostsFromTheEpochOfTheRule(t *testing.T) {
	const units = 100 // of one label
	proof := func(indices ...uint64) wire.PostV1 {
		return wire.PostV1{Indices: post.PackIndices(indices, post.IndexBits(units))}
	}
	honest := proof(99, 0, 7)
	honest.Pow = post.MaxPow
	topByte := honest
	topByte.Pow = post.MaxPow + 1
	blob := func(version uint8, initial, regular wire.PostV1) []byte {
		if version == Version1 {
			return signV1(initialV1(func(a *wire.ActivationTxV1) { a.InitialPost, a.NIPost.Post = &initial, &regular }))
		}
		return signV2(alice, &wire.ActivationTxV2{
			PublishEpoch: 5, PositioningATX: gold, Initial: &wire.InitialAtxPartsV2{CommitmentATX: gold, Post: initial},
			NiPosts: []wire.NiPostsV2{{Posts: []wire.SubPostV2{{NumUnits: units, Post: regular}}}},
		})
	}
	for _, version := range []uint8{Version1, Version2} {
		for from, applies := range map[wire.EpochID]bool{0: false, 1: true, 5: true, 6: false} {
			w := hostileWorld(version)
			w.Params.K2 = 3
			w.Params.Strict.From = from
			require.ErrorIs(t, w.gossip(t, blob(version, honest, honest)).Err, ErrMissing, "it lacks its PoET proof")
			for _, weak := range []wire.PostV1{proof(7, 7, 7), proof(7, 0, 7), proof(0, 1, units), topByte} {
				for _, raw := range [][]byte{blob(version, honest, weak), blob(version, weak, honest)} {
					out := w.gossip(t, raw)
					require.Equal(t, applies, RuleOf(out.Err) == RuleWeakPost, "version %d from %d", version, from)
					require.Equal(t, applies, out.Action == validation.Reject)
					require.Nil(t, out.Effects, "it is no malfeasance")
				}
			}
		}
	}
}

func TestProcess_MarksWeakPostsWithoutTheRule(t *testing.T) {
	type choice struct{ secondIndex, pow uint64 }
	for c, weak := range map[choice]bool{{7, 0}: true, {8, post.MaxPow}: false, {8, post.MaxPow + 1}: true} {
		w := hostileWorld(Version1)
		w.Params.K2 = 2
		a := initialV1(func(a *wire.ActivationTxV1) {
			a.NIPost.Post.Indices = post.PackIndices([]uint64{7, c.secondIndex}, post.IndexBits(100))
			a.NIPost.Post.Pow = c.pow
		})
		w.state.poets[a.NIPost.PostMetadata.PoetRef()] = PoetProof{Statement: a.NIPostChallengeV1.Hash(), Leaves: 1}
		out := w.gossip(t, signV1(a))
		require.Equal(t, validation.Accept, out.Action, out.Err)
		require.Equal(t, weak, out.Effects.Weak)
	}
}

func TestProcess_StrictRulesLimitTicksAndWeakPosts(t *testing.T) {
	const maxTicks, longRound = 7, 70
	for from, applies := range map[wire.EpochID]bool{0: false, 5: true, 6: false} {
		process := func(secondIndex uint64) Outcome {
			w := hostileWorld(Version1)
			w.Params.K2 = 2
			w.Params.Strict = strict.Rules{From: from, MaxTicks: maxTicks}
			a := initialV1(func(a *wire.ActivationTxV1) {
				a.NIPost.Post.Indices = post.PackIndices([]uint64{7, secondIndex}, post.IndexBits(100))
			})
			w.state.poets[a.NIPost.PostMetadata.PoetRef()] = PoetProof{
				Statement: a.NIPostChallengeV1.Hash(), Leaves: longRound * w.Params.TickSize,
			}
			return w.gossip(t, signV1(a))
		}
		require.Equal(t, applies, RuleOf(process(7).Err) == RuleWeakPost)
		ticks := uint64(longRound)
		if applies {
			ticks = maxTicks
		}
		row := process(8).Effects.Row
		require.Equal(t, ticks, row.Ticks)
		require.Equal(t, ticks*uint64(row.EffectiveUnits), row.Weight)
	}
}
