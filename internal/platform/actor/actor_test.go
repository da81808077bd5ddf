package actor_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

func TestSignal_Every(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		var s actor.Signal
		var runs []float64
		began := time.Now()
		time.AfterFunc(15*time.Second, s.Notify)
		for range s.Every(ctx, 10*time.Second) {
			if runs = append(runs, time.Since(began).Seconds()); len(runs) == 1 {
				s.Notify()
				s.Notify()
			}
			<-time.After(time.Second) // virtual
		}
		require.Equal(t, []float64{0, 1, 10.5, 15, 24.5}, runs)
		for range s.Every(ctx, actor.Never) {
			t.Fatal("the body ran after the end")
		}
	})
}

type counter int

func (c *counter) Inc() { *c++ }

func TestSupervisor_RestartsAfterErrorsAndPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts, restarts counter
		actor.Supervisor{Restarts: &restarts}.Supervise(t.Context(), "x", func(context.Context) error {
			starts++
			switch starts {
			case 1:
				return errors.New("database")
			case 2:
				panic("bug")
			}
			return nil
		})
		require.EqualValues(t, 3, starts)
		require.EqualValues(t, 2, restarts)
	})
}

func TestSupervisor_Backoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.Supervisor{
			Backoff: actor.Backoff{Initial: time.Second, Max: 4 * time.Second, ResetAfter: time.Minute},
		}
		began, runs := time.Now(), []time.Duration(nil)
		ended := time.Now()
		s.Supervise(t.Context(), "x", func(context.Context) error {
			runs = append(runs, time.Since(ended))
			switch len(runs) {
			case 6:
				<-time.After(2 * time.Minute) // virtual
			case 8:
				return nil
			}
			ended = time.Now()
			return errors.New("again")
		})
		require.Len(t, runs, 8)
		for i, seconds := range []int{0, 1, 2, 4, 4, 4, 1, 2} {
			most := time.Duration(seconds) * time.Second
			require.LessOrEqual(t, runs[i], most, i)
			require.GreaterOrEqual(t, runs[i], most/2, i)
		}
		require.Less(t, time.Since(began), 3*time.Minute)
	})
}

func TestSupervisor_StopDuringBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.Supervisor{Backoff: actor.Backoff{Initial: time.Hour, Max: time.Hour}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		s.Supervise(ctx, "x", func(context.Context) error { return errors.New("no") })
		require.Equal(t, time.Second, time.Since(began))
	})
}
