package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
)

var errNoReply = errors.New("no reply in time")

// proofCollector receives what the PoETs return for one challenge, and decides when to stop waiting
// (docs/design/consensus.md).
type proofCollector struct {
	worker    *worker
	challenge *challenge
	results   chan poetResult[poetProof]

	// unfinished counts the servers without a final result.
	unfinished int
	// expected are the unfinished servers that should have a proof.
	expected map[string]bool
	// silent are the expected servers without any result, not even a failure.
	silent map[string]bool

	fetched  []atx.FetchedProof
	byPoet   map[string]poetProof
	failures []error
}

func newProofCollector(w *worker, challenge *challenge, servers int) *proofCollector {
	return &proofCollector{
		worker:     w,
		challenge:  challenge,
		results:    make(chan poetResult[poetProof], resultsPerPoet*servers),
		unfinished: servers,
		expected:   make(map[string]bool),
		silent:     make(map[string]bool),
		byPoet:     make(map[string]poetProof),
	}
}

// expect marks a server as worth waiting for.
func (c *proofCollector) expect(address string) {
	c.expected[address] = true
	c.silent[address] = true
}

func (c *proofCollector) hasProof() bool { return len(c.fetched) > 0 }

func (c *proofCollector) allExpectedFinished() bool { return len(c.expected) == 0 }

// waitForBest returns the best proof that arrives in time, and reports the PoETs that never replied as failing. began
// is when the worker began to wait for the round.
func (c *proofCollector) waitForBest(ctx context.Context, began time.Time) (poetProof, error) {
	c.waitForFirstProof(ctx)
	if err := c.waitForBetterProofs(ctx, began); err != nil {
		return poetProof{}, err
	}
	if ctx.Err() != nil {
		return poetProof{}, context.Cause(ctx)
	}
	for address := range c.silent {
		c.report(address, fmt.Errorf("proof: %w", context.DeadlineExceeded))
	}
	best, err := atx.BestProof(c.fetched)
	if err != nil {
		return poetProof{}, fmt.Errorf("%w: %w", err, c.whyNoProof())
	}
	return c.byPoet[best.Poet], nil
}

// waitForFirstProof waits as long as a proof is of any use. Once each expected PoET has failed, it shows the reasons.
func (c *proofCollector) waitForFirstProof(ctx context.Context) {
	deadline := c.worker.times().ProofDeadline(c.challenge.Publish)
	c.receiveUntil(ctx, deadline, func() bool { return c.hasProof() || len(c.silent) == 0 })
	mayStillArrive := c.unfinished > 0 && ctx.Err() == nil
	if !c.hasProof() && mayStillArrive {
		c.worker.status.setMessage(ctx, fmt.Errorf("no PoET has returned a proof: %w", c.whyNoProof()))
		c.receiveUntil(ctx, deadline, c.hasProof)
	}
}

// waitForBetterProofs waits briefly for the other expected PoETs. It waits longer while the best proof has far fewer
// ticks than the positioning ATX, because that proof would cost the identity most of its weight.
func (c *proofCollector) waitForBetterProofs(ctx context.Context, began time.Time) error {
	w := c.worker
	usualDeadline, extendedDeadline := w.times().ProofPatience(c.challenge.Publish, began)
	c.receiveUntil(ctx, usualDeadline, c.allExpectedFinished)
	if c.allExpectedFinished() || !c.hasProof() {
		return nil
	}
	positioningTicks, err := store.Query[uint64](ctx, w.deps.DB, statement("ticks"), c.challenge.Positioning).One()
	if err != nil {
		return err
	}
	c.receiveUntil(ctx, extendedDeadline, func() bool {
		best, _ := atx.BestProof(c.fetched)
		longEnough := !atx.ShortProof(best.Leaves/w.cfg.Network.TickSize, positioningTicks)
		return longEnough || c.allExpectedFinished()
	})
	return nil
}

// whyNoProof joins the failures of all PoETs. A request to a stopped PoET is repeated, so that PoET counts as silent.
func (c *proofCollector) whyNoProof() error {
	errs := slices.Clone(c.failures)
	for _, address := range slices.Sorted(maps.Keys(c.silent)) {
		errs = append(errs, fmt.Errorf("%s: %w", address, errNoReply))
	}
	return cmp.Or(errors.Join(errs...), errNoReply)
}

// receiveUntil receives results until done reports true, all servers have finished, or the deadline has passed.
func (c *proofCollector) receiveUntil(ctx context.Context, deadline time.Time, done func() bool) {
	if done() {
		return
	}
	ctx, cancel := c.worker.deps.Clock.WithDeadline(ctx, deadline)
	defer cancel()
	for c.unfinished > 0 && !done() {
		select {
		case result := <-c.results:
			c.add(result)
		case <-ctx.Done():
			if len(c.results) == 0 { // results that have arrived already still count
				return
			}
		}
	}
}

// add records a server's result. A failure is reported to operators only if the server should have had the proof.
func (c *proofCollector) add(result poetResult[poetProof]) {
	shouldHaveProof := c.expected[result.poet] && !errors.Is(result.err, errOtherPoet)
	if result.err == nil || shouldHaveProof {
		c.report(result.poet, result.err)
	}
	delete(c.silent, result.poet)
	if result.final {
		c.unfinished--
		delete(c.expected, result.poet)
	}
	if result.err != nil {
		c.failures = append(c.failures, fmt.Errorf("%s: %w", result.poet, result.err))
		return
	}
	c.fetched = append(c.fetched, atx.FetchedProof{Poet: result.poet, Leaves: result.value.Leaves})
	c.byPoet[result.poet] = result.value
}

func (c *proofCollector) report(address string, err error) {
	c.worker.reportPoetRequest(c.worker.deps.PoETs.Server(address), opProof, c.challenge.Publish, err)
}
