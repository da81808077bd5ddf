package lease

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// ErrLost is returned by transactions of a former leader.
var ErrLost = errors.New("leadership lease lost")

// Election elects one of several processes as the leader; the others are standbys.
//
//	starting ─► standby ◄───────────────┐
//	               │ lease acquired     │ lease lost
//	               ▼                    │
//	           recovering ─► serving ─► draining ─► stopped
type Election struct {
	holder *Holder
	name   string
	log    *slog.Logger
	// status is why the process is not ready; nil for a serving leader and for standbys.
	status atomic.Pointer[string]
}

// NewElection returns an election for the lease with the name. It needs its own holder,
// because Run renews and releases all leases of it.
func NewElection(h *Holder, name string) *Election {
	e := &Election{holder: h, name: name, log: h.log}
	e.setStatus("starting")
	return e
}

func (e *Election) setStatus(status string) { e.status.Store(&status) }

// Ready returns nil while the process is a serving leader or a standby, and otherwise an
// error with its status.
func (e *Election) Ready() error {
	if why := e.status.Load(); why != nil {
		return errors.New(*why)
	}
	return nil
}

// Standby reports whether another process had the lease at the last attempt to acquire it.
func (e *Election) Standby() bool {
	term, contested := e.holder.holds(e.name)
	return term == 0 && contested
}

// Leadership is one term of the leader.
type Leadership struct {
	Term     Term
	election *Election
	// recovering is the status until Serving is called.
	recovering *string
}

// Serving reports that the leader has recovered and is ready.
func (l Leadership) Serving() { l.election.status.CompareAndSwap(l.recovering, nil) }

// Trusted reports whether the term is within its trust window. Actions that Fence cannot
// protect, such as publishing, require it.
func (l Leadership) Trusted() bool {
	term, ok := l.election.holder.Term(l.election.name)
	return ok && term == l.Term
}

// Fence returns ErrLost if another process may be the leader. Each transaction of the leader
// must call it. The lease cannot move from then until the commit, so a long transaction calls it last. The
// search_path must have the lease's schema.
func (l Leadership) Fence(ctx context.Context, tx pgx.Tx) error {
	held, err := tx.Exec(ctx, statement("fence"), l.election.name, l.Term)
	if err != nil {
		return fmt.Errorf("check lease: %w", err)
	}
	if held.RowsAffected() == 0 {
		return ErrLost
	}
	return nil
}

// permanent is an error that is not retried.
type permanent struct{ error }

func (p permanent) Unwrap() error { return p.error }

// Permanent marks an error of a leader that must not be retried: it ends the election.
func Permanent(err error) error { return permanent{err} }

const (
	// retryAfter is the pause after a leader failed.
	retryAfter = time.Second
	// After maxFailures, each within failureWindow of the one before, a standby gets its chance.
	maxFailures   = 5
	failureWindow = 5 * time.Minute
)

// Run calls lead for each term of this process, until ctx ends. The context of lead ends with
// the term or with ctx; the lease is renewed until lead returns, so that it can drain. If lead
// fails, it is called again, unless the error is Permanent: Run returns that.
func (e *Election) Run(ctx context.Context, lead func(context.Context, Leadership) error) error {
	group, ctx := actor.NewGroup(ctx)
	renewing, end := context.WithCancel(context.WithoutCancel(ctx))
	e.holder.Request(e.name)
	group.Go(func() error { return e.holder.Run(renewing) })
	group.Go(func() error {
		defer end()
		err := e.leadEachTerm(ctx, lead)
		e.setStatus("stopped")
		resign, cancel := context.WithTimeout(renewing, 5*time.Second)
		defer cancel()
		if failed := e.holder.Resign(resign); failed != nil {
			e.log.Warn("releasing the lease failed; it will expire", telemetry.KeyLease, e.name,
				telemetry.KeyErr, failed)
		}
		return err
	})
	return group.Wait()
}

// leadEachTerm runs a leader whenever the lease is held.
func (e *Election) leadEachTerm(ctx context.Context, lead func(context.Context, Leadership) error) error {
	var streak failureStreak
	for ctx.Err() == nil {
		changed := e.holder.changed()
		term, contested := e.holder.holds(e.name)
		if term == 0 {
			// Another process leads, so this one is a healthy standby and has no status to report.
			if contested {
				e.status.Store(nil)
			}
			wait(ctx, changed)
			continue
		}
		err := e.leadTerm(ctx, term, lead)
		if p, ok := errors.AsType[permanent](err); ok {
			return p.error
		}
		if err != nil && ctx.Err() == nil {
			e.backOff(ctx, term, err, &streak)
		}
	}
	return nil
}

// failureStreak counts the failures of a leader that have followed each other within failureWindow.
type failureStreak struct {
	count int
	last  instant
}

// backOff reports that the leader has failed, and pauses before its next attempt. A leader that keeps failing yields,
// because another replica may be able to work.
func (e *Election) backOff(ctx context.Context, term Term, err error, streak *failureStreak) {
	e.log.Warn("leader failed; retrying", telemetry.KeyLease, e.name, telemetry.KeyTerm, term, telemetry.KeyErr, err)
	health.Of(e.log).Until(ctx).Call(health.WorkFailing, "leading", err)
	e.setStatus("recovering: " + err.Error())
	// Without Postgres every leader fails, and its lease expires anyway.
	now := e.holder.cfg.now()
	_, trusted := e.holder.Term(e.name)
	if !trusted || now.since(streak.last) > failureWindow {
		streak.count = 0
	}
	streak.count++
	streak.last = now
	if mayHaveStandby := e.holder.cfg.ExclusiveID == ""; mayHaveStandby && streak.count%maxFailures == 0 {
		e.yield(ctx)
	}
	_ = e.holder.cfg.LeaseTimer().Sleep(ctx, retryAfter)
}

// yield releases the lease for as long as a standby needs to acquire it.
func (e *Election) yield(ctx context.Context) {
	chance := 2 * e.holder.cfg.RenewInterval
	resigning, cancel := context.WithTimeout(ctx, chance)
	defer cancel()
	_ = e.holder.Resign(resigning) // after an error the lease expires, or is acquired again
	_ = e.holder.cfg.LeaseTimer().Sleep(ctx, chance)
	e.holder.Request(e.name)
}

// leadTerm runs one leader until the lease is lost. The end of the trust window does not end it:
// the term may still be renewed, and writes are fenced.
func (e *Election) leadTerm(ctx context.Context, term Term, lead func(context.Context, Leadership) error) error {
	recovering := "recovering"
	e.status.Store(&recovering)
	watch, ctx := actor.NewGroup(ctx)
	defer watch.Join()
	ctx, lost := context.WithCancelCause(ctx)
	defer lost(nil)
	watch.Spawn(func() {
		for ctx.Err() == nil {
			changed := e.holder.changed()
			if now, _ := e.holder.holds(e.name); now != term {
				lost(ErrLost)
			}
			wait(ctx, changed)
		}
		e.setStatus("draining")
	})
	return actor.Safely(func() error {
		return lead(ctx, Leadership{Term: term, election: e, recovering: &recovering})
	})
}

// wait returns when ctx ends or changed is closed.
func wait(ctx context.Context, changed <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-changed:
	}
}
