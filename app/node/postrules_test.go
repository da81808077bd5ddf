package node

import (
	"log/slog"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/state"
)

func TestRecover_RefusesOtherPostParameters(t *testing.T) {
	needs.Time(t)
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

func TestStart_TargetRefusesChangedRules(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, Schemas()...)
	run := func(settings file) error {
		settings["preset"], settings["genesis.genesis-time"] = "fastnet", "2026-01-01T00:00:00Z"
		settings["smeshery.metrics-listener"] = ""
		cfg := configure(t, settings.input(t))
		cfg.Targets, cfg.DatabaseURL = []string{contract.StateService}, storetest.Services(t, url)
		cfg.DataDir, cfg.Now = t.TempDir(), time.Now
		n, err := Start(t.Context(), *cfg)
		if err == nil {
			n.Stop(t.Context())
		}
		return err
	}
	require.NoError(t, run(file{}))
	require.ErrorContains(t, run(file{"main.tick-size": 7}), "main.tick-size is 7")
	require.ErrorContains(t, run(file{"hare3.committee": 7}), "has already passed")
	require.NoError(t, run(file{"main.atx-versions": file{"3": 2}}), "the history ends before that upgrade")

	_, err := storetest.Open(t, url, "state").Exec(t.Context(), "UPDATE layers SET layer = 12")
	require.NoError(t, err)
	require.ErrorContains(t, run(file{}), "epoch 3 has already passed with ATX version 2")
}
