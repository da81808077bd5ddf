package shared

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

func TestValue_IsFetchedOncePerTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var v Value[int]
		fetches, failure := 0, errors.New("unavailable")
		getAll := func(expected int, expectedErr error) {
			var group sync.WaitGroup
			for range 5 {
				group.Go(func() {
					got, err := v.Get(t.Context(), time.Now, time.Minute, func(context.Context) (int, error) {
						time.Sleep(time.Second)
						fetches++
						return fetches, expectedErr
					})
					assert.Equal(t, expected, got)
					assert.Equal(t, expectedErr, err)
				})
			}
			group.Wait()
		}
		getAll(1, failure)
		getAll(2, nil)
		getAll(2, nil)
		time.Sleep(time.Minute)
		getAll(3, nil)
		v.Invalidate()
		getAll(4, nil)
	})
}

func TestValue_AnotherCallerTakesOver(t *testing.T) {
	for _, panics := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var v Value[int]
			first, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			var group sync.WaitGroup
			group.Go(func() {
				assert.Error(t, actor.Safely(func() error {
					_, err := v.Get(first, time.Now, Forever, func(ctx context.Context) (int, error) {
						<-ctx.Done()
						if panics {
							panic("injected")
						}
						return 0, ctx.Err()
					})
					return err
				}))
			})
			synctest.Wait()
			got, err := v.Get(t.Context(), time.Now, Forever, func(context.Context) (int, error) { return 7, nil })
			require.NoError(t, err)
			require.Equal(t, 7, got)
			group.Wait()
		})
	}
}
