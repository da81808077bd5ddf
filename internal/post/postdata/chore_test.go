package postdata

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestChores_TakeTurnsAfterTheProofsOfTheirDevice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := NewScheduler(1), time.Now()
		chores := []*Chore{
			s.NewChore("sda", Checking), s.NewChore("sda", Copying), s.NewChore("sda", Copying),
			s.NewChore("sda", Verifying), s.NewChore("sda", Light), s.NewChore("sdb", Copying),
		}
		ended := make([]float64, len(chores))
		var all sync.WaitGroup
		for i, chore := range chores {
			all.Go(func() {
				defer chore.Release()
				for range 60 {
					chore.Await(t.Context())
					time.Sleep(time.Minute)
				}
				ended[i] = time.Since(began).Hours()
			})
			synctest.Wait()
		}
		require.False(t, s.MaySupply("sda"))
		require.True(t, s.MaySupply("sdb"))
		_, err := s.Run(t.Context(), Job{Devices: map[string]uint64{"sda": 1}, Nonces: 16}, new(reading))
		require.NoError(t, err)
		require.Equal(t, time.Hour, time.Since(began), "the proof has not waited")
		all.Wait()
		require.InDeltaSlice(t, []float64{5, 3, 4, 2, 2, 1}, ended, 0.1)
	})
}

func TestChore_ThatIsCancelledHoldsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewScheduler(1)
		_, leave := s.addJob(t.Context(), Job{Devices: map[string]uint64{"sda": 1}})
		require.False(t, s.MaySupply("sda"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		s.NewChore("sda", Verifying).Await(ctx)
		leave()
		require.True(t, s.MaySupply("sda"))
	})
}
