package diskwatch

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

const (
	// DefaultTimeout is for one system call. A hard disk needs less to spin up.
	DefaultTimeout = 30 * time.Second
	// poll is how often calls are checked, and the age from which on one is slow.
	poll = 250 * time.Millisecond
	// stopTimeout replaces the timeout once the caller's context has ended, so that a process stops in time.
	stopTimeout = time.Second
)

// ErrHung means that a system call has not returned within the timeout.
var ErrHung = errclass.New(errclass.DiskHung, "the disk does not respond")

// Run returns the result of work on a directory. If a Call on the directory or above it takes longer than the timeout,
// Run cancels the work's context and returns ErrHung without waiting for it. So the work must release what it shares
// with others when its context ends, and must not write to the caller's variables. Its panic continues in the caller.
func Run[T any](
	ctx context.Context, dir string, timeout time.Duration, work func(context.Context) (T, error),
) (T, error) {
	w := watch{dir: filepath.Clean(dir), began: time.Now(), timeout: timeout}
	var zero, result T
	if err := w.admit(ctx); err != nil {
		return zero, err
	}
	working, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	actor.Detach(func() (err error) {
		result, err = work(working)
		return err
	}, func(err error) { ended <- err })
	tick := time.NewTicker(poll)
	defer tick.Stop()
	for {
		select {
		case err := <-ended:
			if p, ok := errors.AsType[*actor.PanicError](err); ok {
				panic(p)
			}
			return result, err
		case <-tick.C:
		}
		if err := w.check(ctx); err != nil {
			return zero, err
		}
	}
}

// watch is the state of a Run.
type watch struct {
	dir     string
	timeout time.Duration
	// stopped is when the end of the caller's context was noticed.
	began, stopped time.Time
}

// admit waits while a call is about to hang: more work would only hang, too.
func (w *watch) admit(ctx context.Context) error {
	for {
		stalled := w.oldestStalled()
		if stalled == nil {
			return nil
		}
		if err := w.check(ctx); err != nil {
			return err
		}
		if actor.Sleep(ctx, poll) != nil {
			return hung(stalled.dir)
		}
	}
}

// oldestStalled returns a call that is about to hang, or nil.
func (w *watch) oldestStalled() *call {
	for _, c := range w.overdue(min(w.timeout, stopTimeout)) {
		if !w.ignores(c) {
			return c
		}
	}
	return nil
}

// check returns an error if the work must be abandoned.
func (w *watch) check(ctx context.Context) error {
	patience := w.timeout
	if ctx.Err() != nil {
		patience = min(w.timeout, stopTimeout)
		if w.stopped.IsZero() {
			w.stopped = time.Now()
		}
		if time.Since(w.stopped) >= w.timeout { // the work ignores the stop, so it hangs in an unmarked call
			return hung(w.dir)
		}
	}
	for _, c := range w.overdue(patience) {
		took := time.Since(c.began)
		if took >= w.timeout {
			c.late.Store(true)
		}
		timedOut := took >= time.Duration(c.allowedTimeouts())*w.timeout
		delaysStop := ctx.Err() != nil && took >= stopTimeout
		if (timedOut || delaysStop) && !w.ignores(c) {
			return hung(c.dir)
		}
	}
	return nil
}

func hung(dir string) error { return fmt.Errorf("%s: %w", dir, ErrHung) }
