package health

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestReport_FailureLastsUntilTheWorkSucceeds(t *testing.T) {
	for _, pause := range []time.Duration{shortestFailing, 5 * time.Minute, 24 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			var board Board
			var out bytes.Buffer
			log := Attach(slog.New(slog.NewTextHandler(&out, nil)), board.Reporter(t.Context(), "state")).With("a", 1)
			Report(t.Context(), log, "storing", io.EOF, "dir", "/data")
			require.Contains(t, out.String(), `msg="storing failed; retrying" a=1 dir=/data err=EOF`)
			time.Sleep(pause)
			require.Empty(t, board.Observe(), "it has failed only once")

			Report(t.Context(), log, "storing", syscall.EROFS)
			Report(t.Context(), log, "reading", nil)
			time.Sleep(time.Hour)
			require.Equal(t, []Observation{{
				Finding: Finding{Code: WorkFailing, Subject: "storing", Value: pause.Seconds(), Err: syscall.EROFS},
				Service: "state", Failing: pause, Age: time.Hour,
			}}, board.Observe())

			Report(t.Context(), log, "storing", nil)
			require.Empty(t, board.Observe())
		})
	}
}

func TestReporter_OnlyEventsOutlastItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var board Board
		ctx, stop := context.WithCancel(t.Context())
		r := board.Reporter(ctx, "state")
		r.Attempt(WorkFailing, "storing", io.EOF)
		time.Sleep(time.Minute)
		r.Attempt(WorkFailing, "storing", io.EOF)
		r.Set(true, Finding{Code: ClockWrong})
		r.Watch(func() []Finding { return []Finding{{Code: DiskFull}} })
		r.Event(Finding{Code: HandlerPanicked})
		require.Len(t, board.Observe(), 4)

		stop()
		r.Attempt(WorkFailing, "storing", ctx.Err())
		left := board.Observe()
		require.Len(t, left, 1)
		require.Equal(t, HandlerPanicked, left[0].Code)
		time.Sleep(eventWindow + time.Second)
		require.Empty(t, board.Observe())
	})
}

func TestCall_EndsIfItIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var board Board
		r := board.Reporter(t.Context(), "")
		for range 3 {
			time.Sleep(30 * time.Second)
			r.Call(RequestsFailing, "calls", io.EOF)
		}
		require.Equal(t, time.Minute, board.Observe()[0].Failing)
		time.Sleep(time.Minute + time.Second)
		r.Call(RequestsFailing, "calls", io.EOF)
		require.Empty(t, board.Observe(), "that failure is the first of another series")
	})
}

func TestEvent_CountsBeyondWhatIsTolerated(t *testing.T) {
	var board Board
	r := board.Reporter(t.Context(), "").Tolerating(2)
	r.Event(Finding{Code: Overloaded, Value: 2})
	require.Empty(t, board.Observe())
	r.Event(Finding{Code: Overloaded})
	require.InDelta(t, 3, board.Observe()[0].Value, 0)
}
