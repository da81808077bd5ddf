package activationtest

import (
	"context"
	"log/slog"
	"slices"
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
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Queue is the real queue of PoST work, without the rest of the service.
type Queue struct {
	*storage.Controller
	DB *store.DB
}

// Requests is the argument of Queue.Reconcile.
type Requests = storage.Requests

// NewQueue returns a queue with daily samples in a new database. It serves no requests yet.
func NewQueue(t testing.TB, conn *bus.Conn, verifier storage.Verifier) *Queue {
	d := storetest.DB(t, store.Schema{Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()}})
	cfg := storage.Config{Queue: tasks.Config{WorkerTimeout: time.Minute}}
	cfg.CheckInterval = 24 * time.Hour
	return &Queue{storage.New(d, conn, verifier, cfg, slog.New(slog.DiscardHandler), nil), d}
}

// Acquire first places the initializations, so that a test needs no background loop.
func (q *Queue) Acquire(
	ctx context.Context, w contract.Worker, r contract.AcquireRequest,
) (contract.AcquireReply, error) {
	if slices.Contains(r.Kinds, contract.PostInit) {
		if err := q.Placer.Update(ctx); err != nil {
			return contract.AcquireReply{}, err
		}
	}
	return q.Controller.Acquire(ctx, w, r)
}

// SaveOptions replaces the options of an identity.
func (q *Queue) SaveOptions(t testing.TB, id wire.NodeID, o *contract.IdentityOptions) {
	require.NoError(t, q.WithdrawRestored(t.Context()))
	_, err := settings.SaveIdentity(t.Context(), q.DB, id, "", o)
	require.NoError(t, err)
}
