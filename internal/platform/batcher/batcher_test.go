package batcher

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

func TestBatcher(t *testing.T) { synctest.Test(t, testBatcher) }

func testBatcher(t *testing.T) {
	var sizes []int
	hold := make(chan struct{})
	g := New(10, func(_ context.Context, items []int) ([]int, error) {
		<-hold
		sizes = append(sizes, len(items))
		out := make([]int, len(items))
		for i := range items {
			if items[i] < 0 {
				return nil, errors.New("negative")
			}
			out[i] = 2 * items[i]
		}
		return out, nil
	})
	var group sync.WaitGroup
	for i := range 31 {
		group.Go(func() {
			got, err := g.Do(t.Context(), i)
			if err != nil || got != 2*i {
				t.Errorf("%d: %d, %v", i, got, err)
			}
		})
	}
	synctest.Wait() // one batch runs, and all other items wait
	close(hold)
	group.Wait()
	total := 0
	for _, n := range sizes {
		require.LessOrEqual(t, n, 10)
		total += n
	}
	require.Equal(t, 31, total)
	require.LessOrEqual(t, len(sizes), 5)
	_, err := g.Do(t.Context(), -1)
	require.Error(t, err)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = g.Do(ended, 1)
	require.ErrorIs(t, err, context.Canceled)
}

// The first batch delays the second, whose caller is cancelled or panics while it has both items.
func TestBatcher_CallerOfABatchEnds(t *testing.T) {
	for _, panics := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			type cancelKey struct{}
			g := New(10, func(ctx context.Context, items []int) ([]int, error) {
				time.Sleep(time.Second)
				if len(items) == 2 {
					if panics {
						panic("injected")
					}
					ctx.Value(cancelKey{}).(context.CancelFunc)()
				}
				return items, ctx.Err()
			})
			errs := make(chan error, 3)
			for i := range 3 {
				ctx, cancel := context.WithCancel(t.Context())
				go func() {
					errs <- actor.Safely(func() error {
						_, err := g.Do(context.WithValue(ctx, cancelKey{}, cancel), i)
						return err
					})
				}()
				synctest.Wait()
			}
			require.NoError(t, <-errs)
			one, other := <-errs, <-errs
			if !panics {
				require.ElementsMatch(t, []error{context.Canceled, nil}, []error{one, other})
				return
			}
			require.ErrorIs(t, errors.Join(one, other), ErrPanicked)
			require.ErrorAs(t, errors.Join(one, other), new(*actor.PanicError))
		})
	}
}

func TestBatcher_RejectedItemFailsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const bad = 3
		rejected := &pgconn.PgError{Code: "22021"} // invalid UTF-8
		hold := make(chan struct{})
		b := New(10, func(_ context.Context, items []int) ([]int, error) {
			<-hold
			if slices.Contains(items, bad) {
				return nil, rejected
			}
			return items, nil
		})
		errs := make([]error, 8)
		var group sync.WaitGroup
		for i := range errs {
			group.Go(func() { _, errs[i] = b.Do(t.Context(), i) })
			synctest.Wait()
		}
		close(hold)
		group.Wait()
		require.Equal(t, []error{bad: rejected, 7: nil}, errs)
	})
}
