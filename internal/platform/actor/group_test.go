package actor

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestGroup_FirstErrorEndsTheOthers(t *testing.T) {
	first := errors.New("first")
	g, ctx := NewGroup(t.Context())
	g.Go(func() error { <-ctx.Done(); return ctx.Err() })
	g.Go(func() error { return first })
	require.ErrorIs(t, g.Wait(), first)
	require.ErrorIs(t, context.Cause(ctx), first)
}

func explode() { panic("grandchild") }

func TestGroup_PanicRisesPastCodeThatIgnoresErrors(t *testing.T) {
	err := Safely(func() error {
		g, ctx := NewGroup(t.Context())
		g.Spawn(func() { <-ctx.Done() })
		g.Spawn(func() {
			var inner Group
			inner.Spawn(explode)
			_ = inner.Wait()
			t.Error("Wait returned after a panic")
		})
		g.Join()
		return nil
	})
	var p *PanicError
	require.ErrorAs(t, err, &p)
	require.Equal(t, "grandchild", p.Value)
	require.Contains(t, string(p.Stack), "actor.explode")
}

func TestGroup_PanicRestartsTheActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs []context.Context
		s := Supervisor{}
		s.Supervise(t.Context(), "actor", func(ctx context.Context) error {
			if runs = append(runs, ctx); len(runs) > 1 {
				require.Error(t, runs[0].Err(), "what the first run started must end")
				return nil
			}
			g, ctx := NewGroup(ctx)
			defer g.Stop()
			g.Spawn(explode)
			<-ctx.Done()
			return nil
		})
		require.Len(t, runs, 2)
	})
}

func TestGroup_Limit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Group
		g.SetLimit(3)
		var done atomic.Int32
		began := time.Now()
		for range 7 {
			g.Spawn(func() { time.Sleep(time.Second); done.Add(1) })
		}
		g.Join()
		require.EqualValues(t, 7, done.Load())
		require.Equal(t, 3*time.Second, time.Since(began))
	})
}

func TestSleep_EndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cause := errors.New("lease lost")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, cause)
		defer cancel()
		began := time.Now()
		require.NoError(t, Sleep(ctx, time.Second))
		require.ErrorIs(t, Sleep(ctx, time.Hour), cause)
		require.Equal(t, time.Minute, time.Since(began))
	})
}
