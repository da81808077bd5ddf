package engine

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// retainer is a transaction in which some sets are absent.
type retainer struct {
	db.Queries
	absent []wire.Hash32
}

func (r *retainer) RetainActiveSets(_ context.Context, _ []wire.Hash32, _ wire.EpochID) ([]wire.Hash32, error) {
	return r.absent, nil
}

func (*retainer) InsertSetWeight(context.Context, db.SetWeight) error { return nil }

func naming(atx byte, layer wire.LayerID, set byte) *wire.Ballot {
	return &wire.Ballot{InnerBallot: wire.InnerBallot{
		Layer: layer, AtxID: wire.ATXID{atx}, EpochData: &wire.EpochData{ActiveSetHash: wire.Hash32{set}},
	}}
}

func TestRetain_FailsForASetThatWasWeighedAndEvicted(t *testing.T) {
	e := &Engine{params: network.Mainnet()}
	tx := &retainer{absent: []wire.Hash32{{1}}}
	batch := []*pendingBallot{{row: db.Ballot{Decoded: naming(1, 9, 1)}}}
	weights, err := e.keepSetsTx(t.Context(), tx, batch)
	require.NoError(t, err, "a ballot of an old epoch needs no set")
	require.Empty(t, weights)
	batch[0].setWeight = new(uint64(5))
	_, err = e.keepSetsTx(t.Context(), tx, batch)
	require.ErrorIs(t, err, errSetEvicted)
	tx.absent = nil
	weights, err = e.keepSetsTx(t.Context(), tx, batch)
	require.NoError(t, err)
	require.Equal(t, map[wire.Hash32]uint64{{1}: 5}, weights)
}
