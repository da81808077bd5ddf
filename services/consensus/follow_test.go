package consensus_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
)

// TestFollow_Notified: consensus reads the feeds when another service has new rows, long
// before it polls them.
func TestFollow_Notified(t *testing.T) {
	t.Run("replay", func(t *testing.T) {
		w := newWorld(t, network.Fastnet())
		w.at(w.genesis)
		w.start()
		defer w.stopService()
		w.follows()
	})
	t.Run("live", func(t *testing.T) {
		n := newLiveNet(t, liveParams(), 1)
		p := n.run("a")
		defer n.end(p)
		n.awaitLeader(p)
		n.follows()
	})
}

// follows notifies of new rows in each feed, and waits until consensus reads them.
func (w *world) follows() {
	w.t.Helper()
	for _, feed := range []contract.Topic[contract.None]{
		contract.NewRows(contract.ActivationService, contract.FeedATXs),
		contract.NewRows(contract.ActivationService, contract.FeedMalicious),
		contract.NewRows(contract.StateService, contract.FeedBlocks),
	} {
		w.reads(func() {
			require.NoError(w.t, bus.Notify(w.connect(feed.Owner()), feed, contract.None{}))
		}, feed.Subject())
	}
}

// reads waits until consensus reads the last of the feeds after notify, which it cannot do
// while that is locked.
func (w *world) reads(notify func(), feed string) {
	w.t.Helper()
	const waiting = `SELECT count(*) FROM pg_locks WHERE relation = 'state.blocks'::regclass AND NOT granted
		AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`
	tx, err := w.rows.Begin(w.t.Context())
	require.NoError(w.t, err)
	defer func() { require.NoError(w.t, tx.Rollback(context.Background())) }()
	_, err = tx.Exec(w.t.Context(), "LOCK TABLE state.blocks")
	require.NoError(w.t, err)
	notify()
	require.Eventually(w.t, func() bool {
		var readers int
		return w.rows.QueryRow(w.t.Context(), waiting).Scan(&readers) == nil && readers > 0
	}, 10*time.Second, time.Millisecond, feed)
}
