package activationtest

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Queue is the real queue of PoST work, without the rest of the service.
type Queue struct {
	*tasks.Queue
	DB *store.DB
}

// Requests is the argument of Queue.Reconcile.
type Requests = tasks.Requests

// NewQueue returns a queue with daily samples in a new database. It serves no requests yet.
func NewQueue(t testing.TB, conn *bus.Conn, verifier tasks.Verifier) *Queue {
	d := storetest.DB(t, store.Schema{Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()}})
	cfg := tasks.Config{WorkerTimeout: time.Minute}
	cfg.CheckInterval = 24 * time.Hour
	q, err := tasks.New(d, conn, verifier, cfg, slog.New(slog.DiscardHandler), nil)
	require.NoError(t, err)
	return &Queue{q, d}
}

// SaveOptions replaces the options of an identity.
func (q *Queue) SaveOptions(t testing.TB, id wire.NodeID, o *contract.IdentityOptions) {
	require.NoError(t, q.WithdrawRestored(t.Context()))
	_, err := settings.SaveIdentity(t.Context(), q.DB, id, "", o)
	require.NoError(t, err)
}
