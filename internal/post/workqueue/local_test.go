package workqueue

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// finisher is a Queue whose Finish a test defines.
type finisher struct {
	Queue
	finish func(context.Context) error
}

func (f finisher) Finish(ctx context.Context, _ contract.Worker, _ contract.FinishRequest) error {
	return f.finish(ctx)
}

func (finisher) Follow(ctx context.Context, _ contract.Worker, _ func(contract.WorkerNotice)) error {
	<-ctx.Done()
	return context.Cause(ctx)
}

func serve(t *testing.T, l *Local, finish func(context.Context) error) (stop func()) {
	serving, ctx := actor.NewGroup(t.Context())
	calls := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "calls"}, []string{"method", "code"})
	backend := Backend{Queue: finisher{finish: finish}, Calls: calls, Log: slog.New(slog.DiscardHandler)}
	serving.Spawn(func() { l.Serve(ctx, backend) })
	return serving.Stop
}

func finish(t *testing.T, l *Local) error {
	return l.Finish(t.Context(), contract.Worker{}, contract.FinishRequest{})
}

func TestLocal_OutlivesARestartOfActivation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLocal()
		require.ErrorIs(t, finish(t, l), bus.Unavailable)
		for _, reply := range []error{bus.Conflict, bus.BadRequest} {
			var calls actor.Group
			calls.Spawn(func() { require.ErrorIs(t, finish(t, l), reply) })
			calls.Spawn(func() { require.ErrorIs(t, l.Follow(t.Context(), contract.Worker{}, nil), bus.Unavailable) })
			synctest.Wait()
			var hasReturned atomic.Bool
			stop := serve(t, l, func(context.Context) error {
				time.Sleep(time.Second)
				hasReturned.Store(true)
				return reply
			})
			synctest.Wait()
			stop()
			require.True(t, hasReturned.Load(), "the database is closed next")
			calls.Join()
		}
	})
}

func TestLocal_BoundsItsCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLocal()
		var begun atomic.Int32
		stop := serve(t, l, func(ctx context.Context) error {
			begun.Add(1)
			<-ctx.Done()
			return ctx.Err()
		})
		defer stop()
		var calls actor.Group
		for range 2 * concurrentCalls {
			calls.Spawn(func() { require.Error(t, finish(t, l)) })
		}
		synctest.Wait()
		require.EqualValues(t, concurrentCalls, begun.Load())
		began := time.Now()
		calls.Join()
		require.Equal(t, CallTimeout, time.Since(began))
	})
}

func TestLocal_PanicFailsOnlyItsCall(t *testing.T) {
	l := NewLocal()
	stop := serve(t, l, func(context.Context) error { panic("injected") })
	defer stop()
	for range concurrentCalls + 1 {
		require.ErrorIs(t, finish(t, l), codePanic)
	}
}
