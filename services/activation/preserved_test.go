package activation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// After a checkpoint, no peer has the ATXs that local identities build on.
func TestPreserved_InternalErrorDeletesNoATX(t *testing.T) {
	needs.Time(t)
	w, a := withBrokenPow(t)
	w.stop()
	_, err := w.db.Exec(t.Context(), "INSERT INTO preserved (id, received, blob) VALUES ($1, $2, $3)",
		[]byte(a.ID), a.Received, []byte(a.Blob))
	require.NoError(t, err)
	storetest.Missing("activation.atxs").During(t, storetest.Open(t, w.url, ""), func() {
		require.Error(t, w.validator.Recover(t.Context()))
	})
	failure := w.validator.Recover(t.Context())
	var preserved int
	require.NoError(t, w.db.QueryRow(t.Context(), "SELECT count(*) FROM preserved").Scan(&preserved))
	require.Equal(t, 1, preserved)
	require.ErrorContains(t, failure, "out of memory")
}
