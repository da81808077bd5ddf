package db

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// smallChunk leaves 300 ATXs of each epoch of a history as rows.
const smallChunk = 600

func (h history) epochATXs(epoch wire.EpochID, after int64) (all []read.Indexed) {
	require.NoError(h, read.EpochATXs(h.Context(), h.tx, epoch, after, func(batch []read.Indexed) {
		require.NotEmpty(h, batch)
		all = append(all, batch...)
	}))
	return all
}

// requireList checks the list of an epoch's ids, with pages that are shorter and longer than a chunk.
func (h history) requireList(epoch wire.EpochID, rows []read.Indexed) {
	list, err := read.EpochIDs(h.Context(), h.tx, epoch)
	require.NoError(h, err)
	for _, size := range []int{smallChunk / 7, 2 * smallChunk} {
		var ids []wire.Hash32
		for page, err := range list.Pages(h.Context(), h.tx, size) {
			require.NoError(h, err)
			require.LessOrEqual(h, len(page), size)
			ids = append(ids, page...)
		}
		require.Equal(h, slicesx.Map(rows, func(row *read.Indexed) wire.Hash32 { return wire.Hash32(row.ID) }), ids)
	}
}

func (h history) chunkEpochs() (epochs []int) {
	const query = "SELECT ARRAY(SELECT publish_epoch FROM atx_chunks ORDER BY 1)"
	require.NoError(h, h.tx.QueryRow(h.Context(), query).Scan(&epochs))
	return epochs
}

func TestChunks_HaveWhatTheRowsHave(t *testing.T) {
	h := newHistory(t)
	const epoch = epochs - 2
	h.exec("UPDATE atxs SET weight = -seq, vrf_nonce = seq * 7, received = seq * 11, effective_units = 4e9 - seq")
	rows := h.epochATXs(epoch, 0)
	require.Len(t, rows, identities)
	require.Greater(t, rows[0].Weight, uint64(math.MaxInt64))

	require.NoError(t, packChunks(t.Context(), h.tx, smallChunk))
	require.Equal(t, []int{8, 8, 9, 9, 10, 10, 11, 11}, h.chunkEpochs())
	require.Equal(t, rows, h.epochATXs(epoch, 0))
	for _, skipped := range []int{1, smallChunk - 1, smallChunk, smallChunk + 1, 2 * smallChunk, identities - 1} {
		require.Equal(t, rows[skipped:], h.epochATXs(epoch, rows[skipped-1].Seq), "after %d ATXs", skipped)
	}
	h.requireList(epoch, rows)

	// One replica may delete the chunks of an epoch while another one adds the next.
	h.exec("DELETE FROM atx_chunks WHERE after_seq = 0")
	require.Equal(t, rows, h.epochATXs(epoch, 0))
	h.requireList(epoch, rows)
}

func TestChunks_FollowTheNewestEpochs(t *testing.T) {
	h := newHistory(t)
	pack := func() error { return packChunks(t.Context(), h.tx, smallChunk) }
	h.reads("packing", packedEpochs*(identities+smallChunk), pack)
	h.reads("loading", identities-2*smallChunk+10, func() error {
		require.Len(t, h.epochATXs(epochs-2, 0), identities)
		return nil
	})
	var late []ATX
	for i := range uint32(smallChunk / 2) {
		late = append(late, historic(identities+i, epochs-2))
	}
	late = append(late, historic(0, epochs))
	for i := range late {
		late[i].Seq = int64(epochs*identities + i + 1)
	}
	require.NoError(t, CopyATXsTx(t.Context(), h.tx, late))
	require.NoError(t, pack())
	require.Equal(t, []int{9, 9, 10, 10, 10, 11, 11}, h.chunkEpochs())
	require.Len(t, h.epochATXs(epochs-2, 0), 3*smallChunk)
}
