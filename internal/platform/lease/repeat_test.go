package lease_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
)

// suspendable is the clock of a machine whose timers stand still while it is suspended.
type suspendable struct {
	booted    time.Time
	suspended atomic.Int64
}

func (s *suspendable) Read() (boot time.Duration, wall time.Time) {
	wall = time.Now().Add(time.Duration(s.suspended.Load()))
	return wall.Sub(s.booted), wall
}

func (*suspendable) Timer(d time.Duration) (fired <-chan time.Time, stop func()) {
	timer := time.NewTimer(d)
	return timer.C, func() { timer.Stop() }
}

func TestRepeat_OnlyASoleProcessCatchesUp(t *testing.T) {
	for name, c := range map[string]struct {
		id                    string
		failsAt, suspendedFor int
		expected              []int
	}{
		"sole":              {id: "only", expected: []int{0, 3, 33, 63, 93}},
		"sole fails":        {id: "only", failsAt: 33, expected: []int{0, 3, 33, 36, 39, 69, 99}},
		"sole is suspended": {id: "only", suspendedFor: 3600, expected: []int{0, 3, 12, 15, 45, 75}},
		"replica":           {failsAt: 30, suspendedFor: 3600, expected: []int{0, 30, 60, 90}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				machine := &suspendable{booted: time.Now()}
				time.AfterFunc(10*time.Second, func() { machine.suspended.Store(int64(c.suspendedFor) * 1e9) })
				ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second)
				defer cancel()
				var seconds []int
				process := lease.Process{ExclusiveID: c.id, LeaseTTL: 150 * time.Second, LeaseClock: machine}
				process.Repeat(ctx, 30*time.Second, func() error {
					second := int(time.Since(machine.booted).Seconds())
					seconds = append(seconds, second)
					if second > 0 && second == c.failsAt {
						return errors.New("no connection")
					}
					return nil
				})
				require.Equal(t, c.expected, seconds)
			})
		})
	}
}
