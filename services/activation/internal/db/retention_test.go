package db

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestPruneBodies_KeepsRecentAndLocalOnes(t *testing.T) {
	h := newHistory(t)
	local := historic(7, 0).Row.NodeID
	h.exec(fmt.Sprintf(`INSERT INTO signing_records (node_id) VALUES ('\x%x')`, local[:]))
	// bodies returns the number of bodies in each publish epoch that is not whole.
	bodies := func(current wire.EpochID) (counts []int) {
		_, err := PruneBodies(t.Context(), h.tx, current, 3)
		require.NoError(t, err)
		require.NoError(t, h.tx.QueryRow(t.Context(), `SELECT ARRAY(SELECT count(blob)
			FROM atxs LEFT JOIN atx_blobs USING (seq) GROUP BY publish_epoch HAVING count(blob) < count(*)
			ORDER BY publish_epoch)`).Scan(&counts))
		for epoch := range wire.EpochID(epochs) {
			pruned, err := read.Pruned(t.Context(), h.tx, epoch)
			require.NoError(t, err)
			require.Equal(t, int(epoch) < len(counts), pruned, "epoch %d", epoch)
		}
		return counts
	}
	require.Empty(t, bodies(3))
	require.Equal(t, []int{1, 1}, bodies(5))
	require.Len(t, bodies(100), epochs-1-3, "a node that syncs counts from its latest ATXs")

	late := historic(identities, 0)
	late.Seq = epochs*identities + 1
	require.NoError(t, CopyATXsTx(t.Context(), h.tx, []ATX{late}))
	require.Equal(t, 2, bodies(100)[0], "peers may not have an ATX that has just arrived")
	for i := range uint32(2) {
		next := historic(identities, epochs+i)
		next.Seq = late.Seq + 1 + int64(i)
		require.NoError(t, CopyATXsTx(t.Context(), h.tx, []ATX{next}))
		require.EqualValues(t, 2-i, bodies(100)[0], "it is pruned after a whole epoch")
	}
	all, err := read.CountATXs(t.Context(), h.tx, nil)
	require.NoError(t, err)
	require.EqualValues(t, epochs*identities+3, all)
}
