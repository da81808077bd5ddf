package tortoise

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// historyOf returns what a tortoise has verified since the genesis.
func historyOf(t *Tortoise) History {
	h := History{After: t.params.EffectiveGenesis, Last: t.verified, Before: OpinionHash(nil, false, nil)}
	for id := h.After + 1; id <= h.Last; id++ {
		h.Blocks = append(h.Blocks, t.validBlocks(id)...)
	}
	return h
}

func TestCheckHistory_RefusesToRevertAVerifiedLayer(t *testing.T) {
	running := played(t, 8).t
	own := historyOf(running)
	require.NotEmpty(t, own.Blocks)
	require.NoError(t, running.CheckHistory(&own))
	for i := range own.Blocks {
		other := own
		other.Blocks = slices.Delete(slices.Clone(own.Blocks), i, i+1)
		require.ErrorIs(t, running.CheckHistory(&other), ErrContradiction)
	}
}

func TestTrust_DecidesLayersWithoutVotes(t *testing.T) {
	history := historyOf(played(t, 8).t)
	joining := New(small8(), NewATXTable())
	require.NoError(t, joining.CheckHistory(&history))
	joining.Trust(history)
	joining.Tally(history.Last + 20)
	require.Equal(t, history, historyOf(joining))
	require.True(t, history.LeadsTo(joining.layers.get(history.Last).opinion))
}

// No other history leads to the hash of a given one.
func FuzzHistory(f *testing.F) {
	valid := History{After: 7, Last: 20, Blocks: []wire.Vote{{ID: wire.BlockID{1}, LayerID: 9}, {LayerID: 12}}}
	hash := valid.hashAt(valid.Last)
	f.Add(codec.MustEncode(&valid))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var h History
		isRequested := codec.Decode(raw, &h) == nil && h.After == valid.After && h.Last == valid.Last
		if isRequested && h.LeadsTo(hash) {
			require.Equal(t, valid, h)
		}
	})
}
