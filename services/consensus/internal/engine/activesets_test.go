package engine

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// retainer is a transaction that sees the ballots in stored.
type retainer struct {
	db.Queries
	stored           []*wire.Ballot
	retained, absent []wire.Hash32
}

func (r *retainer) References(_ context.Context, _ []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error) {
	outside := func(b *wire.Ballot) bool { return b.Layer < from || b.Layer > to }
	return slices.DeleteFunc(slices.Clone(r.stored), outside), nil
}

func (r *retainer) RetainActiveSets(_ context.Context, hashes []wire.Hash32) ([]wire.Hash32, error) {
	r.retained = append(r.retained, hashes...)
	return r.absent, nil
}

func naming(atx byte, layer wire.LayerID, set byte) *wire.Ballot {
	return &wire.Ballot{InnerBallot: wire.InnerBallot{
		Layer: layer, AtxID: wire.ATXID{atx}, EpochData: &wire.EpochData{ActiveSetHash: wire.Hash32{set}},
	}}
}

func TestRetain_AtMostThreeSetsOfAnATX(t *testing.T) {
	for _, size := range []int{1, 7, 100} {
		e, tx, first := &Engine{params: network.Mainnet()}, new(retainer), make(map[slot]*wire.Ballot)
		var all []*entry
		for n := range byte(20) { // the last three are in the epoch's first layer
			b := naming(1, e.params.FirstLayer(testEpoch)+wire.LayerID(17-min(n, 17)), n)
			if all = append(all, &entry{row: db.Ballot{Decoded: b}}); first[slotOf(b)] == nil {
				first[slotOf(b)] = b
			}
		}
		all[18].proof = new(wire.MalfeasanceProof)
		for batch := range slices.Chunk(all, size) {
			_, err := e.retainTx(t.Context(), tx, batch, first)
			require.NoError(t, err)
			tx.stored = []*wire.Ballot{batch[len(batch)-1].row.Decoded}
		}
		require.Equal(t, []wire.Hash32{{0}, {17}, {18}}, tx.retained)
	}
}

func TestRetain_FailsForASetThatWasWeighedAndEvicted(t *testing.T) {
	e, tx := &Engine{params: network.Mainnet()}, &retainer{absent: []wire.Hash32{{1}}}
	batch := []*entry{{row: db.Ballot{Decoded: naming(1, 9, 1)}}}
	weights, err := e.retainTx(t.Context(), tx, batch, nil)
	require.NoError(t, err, "a ballot of an old epoch needs no set")
	require.Empty(t, weights)
	batch[0].setWeight = new(uint64(5))
	_, err = e.retainTx(t.Context(), tx, batch, nil)
	require.ErrorIs(t, err, errSetEvicted)
	tx.absent = nil
	weights, err = e.retainTx(t.Context(), tx, batch, nil)
	require.NoError(t, err)
	require.Equal(t, map[wire.Hash32]uint64{{1}: 5}, weights)
}
