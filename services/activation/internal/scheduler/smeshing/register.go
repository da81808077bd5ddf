package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// outcome is what a child of a worker reports about its PoET: the first failure, and the end.
type outcome[T any] struct {
	poet  string
	value T
	err   error
	final bool
}

// register registers with each PoET until it accepts or its round begins (spec 04 §5.8). One that accepts is no
// reason to stop with the others, because it may never publish a proof. It returns all registrations.
func (w *worker) register(
	ctx context.Context, c *challenge, hash wire.Hash32, step *atx.Step, rows *rows,
) ([]registration, error) {
	registered := rows.registrations
	latest := w.retryAt(time.Minute)
	if len(registered) > 0 {
		w.status.waitForRound(ctx, c)
	} else {
		w.status.setStep(ctx, read.StepRegister, c.Publish, step.Abort)
	}
	request := &poets.Registration{
		Node: w.id, Publish: c.Publish, Challenge: hash, Prefix: w.prefix[:], Deadline: step.Deadline,
		CertifyRequest: w.certifyRequest(rows.initial),
	}
	if err := w.inTime(ctx, "signature", func(ctx context.Context) (err error) {
		defer w.preparing.Begin()()
		request.Signature, err = w.sign(ctx, signing.SignPoet{Challenge: hash})
		return err
	}); err != nil {
		return nil, err
	}
	// The challenges of other identities come first. The proofs of work and the retries of thousands of registrations,
	// which a lying PoET never lets end, would leave them little of the cores.
	if idle, busy := w.preparing.Busy(); busy && w.deps.Clock.Until(ctx, latest, idle) != nil {
		return nil, context.Cause(ctx)
	}
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	outcomes := make(chan outcome[registration], 2*len(step.Register))
	for _, name := range step.Register {
		group.Go(func() error { return w.registerAt(ctx, w.deps.PoETs.Server(name), request, outcomes) })
	}
	return w.collectRegistrations(ctx, c, registered, len(step.Register), outcomes)
}

// collectRegistrations waits for the outcomes of some PoETs, and updates the identity's step meanwhile.
func (w *worker) collectRegistrations(
	ctx context.Context, c *challenge, registered []registration, count int, outcomes <-chan outcome[registration],
) ([]registration, error) {
	var failed []error
	for open := count; open > 0; {
		var o outcome[registration]
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case o = <-outcomes:
		}
		if !o.final {
			failed = append(failed, fmt.Errorf("%s: %w", o.poet, o.err))
			if len(failed) == count && len(registered) == 0 {
				w.status.setMessage(ctx,
					fmt.Errorf("no PoET has accepted the registration: %w", errors.Join(failed...)))
			}
			continue
		}
		open--
		if o.err != nil {
			continue
		}
		if registered = append(registered, o.value); len(registered) == 1 {
			w.status.waitForRound(ctx, c)
		}
	}
	return registered, nil
}

// registerAt tries one PoET until its round begins. It returns the errors that end the worker.
func (w *worker) registerAt(
	ctx context.Context, server *poets.Server, request *poets.Registration, outcomes chan<- outcome[registration],
) error {
	attempt := server.Attempt(request)
	closes := w.times().RoundStart(request.Publish)
	o := outcome[registration]{poet: server.Name(), err: atx.ErrChallengeExpired}
	for tries, timeouts := 1, 0; w.now().Before(closes); tries++ {
		now := w.now()
		try, cancel := w.deps.Clock.WithDeadline(ctx, tryEnds(now, closes, timeouts))
		got, err := attempt.Try(try)
		timedOut := err != nil && try.Err() != nil
		cancel()
		o.err = err
		if err == nil {
			o.value = registration{
				Poet: o.poet, Key: got.Key, Round: got.Round, Challenge: request.Challenge, End: got.End,
			}
			o.err = w.storeRegistration(ctx, request.Publish, o.value)
		}
		if errors.Is(o.err, errLost) || errors.Is(o.err, errCrash) || ctx.Err() != nil {
			return o.err
		}
		w.report(server, opRegister, request.Publish, o.err)
		if o.err == nil {
			break
		}
		if tries == 1 {
			outcomes <- o
		}
		if timedOut {
			timeouts++
		} else if err := w.deps.Clock.Sleep(ctx, earliest(w.retryAt(w.poetPause(tries)), closes)); err != nil {
			return err
		}
	}
	o.final = true
	outcomes <- o
	return nil
}
