package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// poetResult is what the goroutine for one PoET sends to its worker. It sends its first failure, so that operators see
// a problem early, and its final result.
type poetResult[T any] struct {
	poet  string
	value T
	err   error
	final bool
}

// resultsPerPoet is the room that a channel needs for each PoET, so that no sender blocks.
const resultsPerPoet = 2

// register registers the challenge with all PoETs of the step at once, until each has accepted or the round starts
// (spec 04 §5.8). One PoET is not enough, because it may never publish a proof. It returns old and new registrations.
func (w *worker) register(ctx context.Context, progress *progress, step *atx.Step) ([]registration, error) {
	publish := progress.challenge.Publish
	// The wait for other identities below lasts a minute at most, and less if the round starts soon.
	yieldUntil := w.retryAt(time.Minute)
	duty := w.duties.Begin()
	defer duty.End()
	if len(progress.registrations) > 0 {
		duty.End() // further PoETs are only a reserve
		w.status.showRegistered(ctx, publish)
	} else {
		w.status.setStep(ctx, read.StepRegister, publish, step.Abort)
	}

	hash := progress.challenge.hash(&w.cfg.Network)
	signature, err := w.signChallenge(ctx, hash)
	if err != nil {
		return nil, err
	}
	request := &poets.Registration{
		Node:           w.id,
		Publish:        publish,
		Challenge:      hash,
		Prefix:         w.genesisID[:],
		Signature:      signature,
		Deadline:       step.Deadline,
		CertifyRequest: w.certifyRequest(progress.initialPost),
	}
	if err := w.yieldToUrgentWork(ctx, yieldUntil); err != nil {
		return nil, err
	}

	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	results := make(chan poetResult[registration], resultsPerPoet*len(step.Register))
	for _, address := range step.Register {
		group.Go(func() error { return w.registerWithPoet(ctx, w.deps.PoETs.Server(address), request, results) })
	}
	return w.collectRegistrations(ctx, progress, len(step.Register), results, duty)
}

// yieldToUrgentWork waits until the other identities have built their challenges, or until the deadline. The proofs of
// work and the retries of thousands of registrations, which a lying PoET never lets end, would starve them of CPU time.
func (w *worker) yieldToUrgentWork(ctx context.Context, deadline time.Time) error {
	idle, busy := w.urgentWork.Busy()
	if !busy {
		return nil
	}
	if err := w.deps.Clock.Until(ctx, deadline, idle); err != nil {
		return context.Cause(ctx)
	}
	return nil
}

// collectRegistrations waits for the final result of each PoET, and returns old and new registrations. Meanwhile it
// shows operators the first success, or that all PoETs are failing.
func (w *worker) collectRegistrations(
	ctx context.Context, progress *progress, poetCount int, results <-chan poetResult[registration], duty *shared.Duty,
) ([]registration, error) {
	registered := progress.registrations
	var firstFailures []error
	for unfinished := poetCount; unfinished > 0; {
		var result poetResult[registration]
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case result = <-results:
		}
		switch {
		case !result.final:
			firstFailures = append(firstFailures, fmt.Errorf("%s: %w", result.poet, result.err))
			if len(firstFailures) == poetCount && len(registered) == 0 {
				reason := fmt.Errorf("no PoET has accepted the registration: %w", errors.Join(firstFailures...))
				w.status.setMessage(ctx, reason)
			}
		case result.err != nil:
			unfinished--
		default:
			unfinished--
			registered = append(registered, result.value)
			if len(registered) == 1 {
				duty.Fulfil()
				w.status.showRegistered(ctx, progress.challenge.Publish)
			}
		}
	}
	return registered, nil
}

// registerWithPoet tries one PoET until it accepts or the round starts, and sends the first failure and the final
// result. It returns an error only if the whole worker must stop.
func (w *worker) registerWithPoet(
	ctx context.Context, server *poets.Server, request *poets.Registration, results chan<- poetResult[registration],
) error {
	attempt := server.Attempt(request)
	roundStart := w.times().RoundStart(request.Publish)
	timeouts := 0
	for try := 1; w.now().Before(roundStart); try++ {
		tryCtx, cancel := w.deps.Clock.WithDeadline(ctx, tryDeadline(w.now(), roundStart, timeouts))
		reply, err := attempt.Try(tryCtx)
		timedOut := err != nil && tryCtx.Err() != nil
		cancel()

		var accepted registration
		if err == nil {
			accepted = registration{
				Poet: server.Name(), Key: reply.Key, Round: reply.Round, Challenge: request.Challenge, End: reply.End,
			}
			err = w.saveRegistrationWithRetries(ctx, request.Publish, accepted)
		}
		if endsWorker(err) || ctx.Err() != nil {
			return err
		}
		w.reportPoetRequest(server, opRegister, request.Publish, err)
		if err == nil {
			results <- poetResult[registration]{poet: server.Name(), value: accepted, final: true}
			return nil
		}

		if try == 1 {
			results <- poetResult[registration]{poet: server.Name(), err: err}
		}
		if timedOut {
			timeouts++ // the next try starts at once, and gets more time
			continue
		}
		if err := w.deps.Clock.Sleep(ctx, earliest(w.retryAt(w.poetBackoff(try)), roundStart)); err != nil {
			return err
		}
	}
	results <- poetResult[registration]{poet: server.Name(), err: atx.ErrChallengeExpired, final: true}
	return nil
}
