package node

import (
	"log/slog"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/state"
)

func TestRecover_RefusesOtherPostParameters(t *testing.T) {
	c := Config{Network: network.Fastnet()}
	db, log := storetest.Open(t, storetest.URL(t, Schemas()...), "state"), slog.New(slog.DiscardHandler)
	require.NoError(t, store.RetryTx(t.Context(), db, func(tx pgx.Tx) error {
		return state.BeginTx(t.Context(), tx, &c.Network)
	}))
	c.Network.Post.K3++
	require.NoError(t, c.recover(t.Context(), db, log))
	c.Network.Post.PowDifficulty[31]--
	require.ErrorIs(t, c.recover(t.Context(), db, log), ErrOtherDatabase)
	c.Recovery.URI, c.Recovery.Layer = "http://127.0.0.1:1", 100
	require.ErrorIs(t, c.recover(t.Context(), db, log), ErrOtherDatabase, "before the history is replaced")
}
