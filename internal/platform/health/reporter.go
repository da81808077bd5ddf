package health

import (
	"cmp"
	"context"
	"time"
)

// eventWindow is for how long an event is reported, unless its reporter has another window.
const eventWindow = 15 * time.Minute

// Reporter writes the findings of one service to a Board. The zero value discards them.
type Reporter struct {
	board     *Board
	service   string
	ended     <-chan struct{}
	window    time.Duration
	tolerated float64
}

// Until returns a reporter whose findings end with ctx, except for events. It then ignores failures and conditions.
func (r Reporter) Until(ctx context.Context) Reporter {
	r.ended = ctx.Done()
	return r
}

// Within returns a reporter whose findings end if they are not repeated within a window.
func (r Reporter) Within(window time.Duration) Reporter {
	r.window = window
	return r
}

// Tolerating returns a reporter whose events are findings only if there are more of them than a count.
func (r Reporter) Tolerating(count int) Reporter {
	r.tolerated = float64(count)
	return r
}

func (r Reporter) hasEnded() bool {
	select {
	case <-r.ended:
		return true
	default:
		return false
	}
}

// Attempt records the outcome of work that is retried until it succeeds.
func (r Reporter) Attempt(code Code, subject string, err error) {
	r.update(err != nil, failure, Finding{Code: code, Subject: subject, Err: err})
}

// Call is Attempt for work that may not be tried again, or that has no moment of success, such as a request or a
// server. Its failure also ends after a minute without another one.
func (r Reporter) Call(code Code, subject string, err error) {
	r.Within(time.Minute).Attempt(code, subject, err)
}

// Set records whether a condition holds.
func (r Reporter) Set(holds bool, found Finding) { r.update(holds, condition, found) }

func (r Reporter) update(isPresent bool, kind kind, found Finding) {
	switch {
	case r.board == nil, r.hasEnded():
	case isPresent:
		r.board.put(r, kind, found)
	default:
		r.board.remove(key{r.service, found.Code, found.Subject})
	}
}

// Event records that something has happened. A Value of 0 counts as one event.
func (r Reporter) Event(found Finding) {
	if r.board != nil {
		found.Value = cmp.Or(found.Value, 1)
		r.board.put(r.Within(cmp.Or(r.window, eventWindow)), event, found)
	}
}

// Watch has the board call find whenever it is observed.
func (r Reporter) Watch(find func() []Finding) {
	if r.board != nil {
		r.board.mu.Lock()
		defer r.board.mu.Unlock()
		r.board.watches = append(r.board.watches, watch{by: r, find: find})
	}
}
