package db

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestWitnesses_EpochsAddUp(t *testing.T) {
	w := Witnesses{DB: storetest.DB(t, Schema())}
	require.NoError(t, w.RecordEpochs(t.Context(), 5, 5))
	require.NoError(t, w.RecordEpochs(t.Context(), 0, 1))
	require.NoError(t, w.RecordEpochs(t.Context(), 1, 2))
	epochs, err := w.Epochs(t.Context())
	require.NoError(t, err)
	require.Equal(t, []wire.EpochID{0, 1, 2, 5}, epochs)
}

func TestWitnesses_APeerLagsUntilItsTimeHasPassed(t *testing.T) {
	w := Witnesses{DB: storetest.DB(t, Schema())}
	require.NoError(t, w.RecordLag(t.Context(), "caught up", 0))
	require.NoError(t, w.RecordLag(t.Context(), "lagging", 0))
	require.NoError(t, w.RecordLag(t.Context(), "lagging", time.Hour))
	for id, expected := range map[peer.ID]bool{"caught up": false, "lagging": true, "unknown": false} {
		isLagging, err := w.IsLagging(t.Context(), id)
		require.NoError(t, err)
		require.Equal(t, expected, isLagging, id)
	}
}
