package activation

import (
	"cmp"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// All but the last two epochs of recorded networks are restored from a checkpoint. A local identity
// has the rest of its chain when the service is ready, validated again, and only those ATXs of
// others that it builds on.
func TestRestore_PreservesLocalATXs(t *testing.T) {
	needs.Time(t)
	for _, name := range vectors.Recordings(t) {
		t.Run(name, func(t *testing.T) { restoreRecording(t, name) })
	}
}

func restoreRecording(t *testing.T, name string) {
	atxs := vectors.Rows[recordedATX](t, name, "atxs")
	received := make(map[wire.ATXID]time.Time)
	for i := range atxs {
		received[wire.ATXID(atxs[i].ID)] = time.Unix(0, atxs[i].Received)
	}
	params := paramsOf(t, name)
	w := start(t, params, func(s *setup) {
		s.deps.Received = func(id wire.ATXID) (time.Time, bool) { at, ok := received[id]; return at, ok }
	})
	now := slices.MaxFunc(atxs, func(a, b recordedATX) int { return cmp.Compare(a.Received, b.Received) }).Received
	w.clock.Set(time.Unix(0, now))
	for _, p := range vectors.Rows[recordedPoet](t, name, "poet_proofs") {
		require.Equal(t, validation.Accept, w.sync(t, wire.HintPoet, p.Ref.Array32(), p.Blob).Action)
	}
	slices.SortStableFunc(atxs, func(a, b recordedATX) int { return cmp.Compare(a.Received, b.Received) })
	for i := range atxs {
		require.Equal(t, validation.Accept, w.sync(t, wire.HintATX, atxs[i].ID.Array32(), atxs[i].Blob).Action)
	}
	before := allRows(t, w)
	newest := slices.MaxFunc(slices.Collect(maps.Values(before)), func(a, b atx.Row) int {
		return cmp.Or(cmp.Compare(a.PublishEpoch, b.PublishEpoch), wire.Compare(a.ID, b.ID))
	})
	_, err := w.db.Exec(t.Context(), `INSERT INTO initializations (node_id, commitment, units) VALUES ($1, $1, 4)`,
		newest.NodeID[:])
	require.NoError(t, err)
	snapshot := new(checkpoint.Batch)
	for a, err := range read.CheckpointATXs(t.Context(), w.db) {
		require.NoError(t, err)
		if a.PublishEpoch+2 <= newest.PublishEpoch {
			snapshot.ATXs = append(snapshot.ATXs, a)
		}
	}
	require.NotEmpty(t, snapshot.ATXs)
	snapshot.Marriages, err = read.CheckpointMarriages(t.Context(), w.db)
	require.NoError(t, err)
	w.stop()

	var local *checkpoint.Preserved
	// The second recovery finds ATXs that wait for a start, as after an import.
	for _, archive := range []string{"first", "second"} {
		require.NoError(t, store.InTx(t.Context(), storetest.Open(t, w.url, ""), func(tx pgx.Tx) (err error) {
			restore, err := BeginRestoreTx(t.Context(), tx, &params, archive, true)
			require.NoError(t, err)
			require.NoError(t, restore.Write(t.Context(), snapshot))
			local, err = restore.Finish(t.Context())
			return err
		}))
	}
	require.Empty(t, local.Failed)
	require.Contains(t, local.ATXs, newest.ID)
	require.Less(t, len(snapshot.ATXs)+len(local.ATXs), len(before))

	w.clock.Set(params.Genesis.Time) // a clock that is behind must not cost them
	// The second start finds them stored, as after a crash before they were deleted.
	for range 2 {
		w = start(t, params, func(s *setup) {
			s.url, s.clock = w.url, w.clock
		})
		after := allRows(t, w)
		require.Equal(t, len(snapshot.ATXs)+len(local.ATXs), len(after))
		for _, id := range local.ATXs {
			was, is := before[id], after[id]
			was.Validity, is.Validity = 0, 0
			require.Equal(t, was, is)
		}
		rows, err := db.ReadPreserved(t.Context(), w.db, 1)
		require.NoError(t, err)
		require.Empty(t, rows)
		w.stop()
		_, err = w.db.Exec(t.Context(),
			`INSERT INTO preserved (id, received, blob)
			SELECT id, received, blob FROM atxs JOIN atx_blobs USING (seq)`)
		require.NoError(t, err)
	}
}

// allRows reads all ATXs.
func allRows(t *testing.T, w *world) map[wire.ATXID]atx.Row {
	var ids []wire.ATXID
	for a, err := range read.CheckpointATXs(t.Context(), w.db) {
		require.NoError(t, err)
		ids = append(ids, a.ID)
	}
	out := make(map[wire.ATXID]atx.Row)
	l := db.NewLoader()
	l.ATXs(ids, func(r *atx.Row) { out[r.ID] = *r })
	_, err := l.Run(t.Context(), w.db)
	require.NoError(t, err)
	return out
}
