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
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// proofs collects what the PoETs return for one identity, and decides when to stop waiting (ADR 0039).
type proofs struct {
	w        *worker
	outcomes chan outcome[found]
	// open counts the servers without a final outcome.
	open int
	// awaited are those of them that owe a proof; silent are those of these that have not failed yet.
	awaited, silent map[string]bool

	fetched []atx.FetchedProof
	byPoet  map[string]outcome[found]
	errs    []error
}

func newProofs(w *worker, servers int) *proofs {
	return &proofs{
		w: w, outcomes: make(chan outcome[found], 2*servers),
		awaited: make(map[string]bool), silent: make(map[string]bool), byPoet: make(map[string]outcome[found]),
	}
}

func (p *proofs) expect(server *poets.Server, awaited bool) {
	p.open++
	if awaited {
		p.awaited[server.Name()], p.silent[server.Name()] = true, true
	}
}

// best waits for the first proof as long as it is of use, for a better one only briefly, and longer if the best
// one would lose most of the identity's weight.
func (p *proofs) best(ctx context.Context, c *challenge, began time.Time) (outcome[found], error) {
	w, last := p.w, p.w.times().ProofDeadline(c.Publish)
	usual, longest := w.times().ProofPatience(c.Publish, began)
	p.collect(ctx, c, last, func() bool { return len(p.fetched) > 0 || len(p.silent) == 0 })
	if len(p.fetched) == 0 && p.open > 0 && ctx.Err() == nil {
		w.status.setMessage(ctx, fmt.Errorf("no PoET has returned a proof: %w", p.failure()))
		p.collect(ctx, c, last, func() bool { return len(p.fetched) > 0 })
	}
	p.collect(ctx, c, usual, func() bool { return len(p.awaited) == 0 })
	if len(p.awaited) > 0 && len(p.fetched) > 0 {
		ticks, err := store.Query[int64](ctx, w.deps.DB, statement("ticks"), c.Positioning).One()
		if err != nil {
			return outcome[found]{}, err
		}
		p.collect(ctx, c, longest, func() bool {
			best, _ := atx.BestProof(p.fetched)
			return len(p.awaited) == 0 || !atx.ShortProof(best.Leaves/w.cfg.Network.TickSize, uint64(ticks))
		})
	}
	if ctx.Err() != nil {
		return outcome[found]{}, context.Cause(ctx)
	}
	for name := range p.silent {
		w.report(w.deps.PoETs.Server(name), opProof, c.Publish, fmt.Errorf("proof: %w", context.DeadlineExceeded))
	}
	best, err := atx.BestProof(p.fetched)
	if err != nil {
		return outcome[found]{}, fmt.Errorf("%w: %w", err, p.failure())
	}
	return p.byPoet[best.Poet], nil
}

var errNoReply = errors.New("no reply in time")

// failure returns why there is no proof. A request to a stopped PoET is repeated, and so has not failed yet.
func (p *proofs) failure() error {
	errs := slices.Clone(p.errs)
	for _, name := range slices.Sorted(maps.Keys(p.silent)) {
		errs = append(errs, fmt.Errorf("%s: %w", name, errNoReply))
	}
	return cmp.Or(errors.Join(errs...), errNoReply)
}

// collect receives outcomes until there are enough, or no more can come, or the time has come.
func (p *proofs) collect(ctx context.Context, c *challenge, until time.Time, enough func() bool) {
	if enough() {
		return
	}
	ctx, cancel := p.w.deps.Clock.WithDeadline(ctx, until)
	defer cancel()
	for p.open > 0 && !enough() {
		select {
		case o := <-p.outcomes:
			p.add(c, o)
		case <-ctx.Done():
			if len(p.outcomes) == 0 {
				return
			}
		}
	}
}

func (p *proofs) add(c *challenge, o outcome[found]) {
	if o.err == nil || p.awaited[o.poet] && !errors.Is(o.err, errOtherPoet) {
		p.w.report(p.w.deps.PoETs.Server(o.poet), opProof, c.Publish, o.err)
	}
	delete(p.silent, o.poet)
	if o.final {
		p.open--
		delete(p.awaited, o.poet)
	}
	if o.err != nil {
		p.errs = append(p.errs, fmt.Errorf("%s: %w", o.poet, o.err))
		return
	}
	p.fetched = append(p.fetched, atx.FetchedProof{Poet: o.poet, Leaves: o.value.Leaves})
	p.byPoet[o.poet] = o
}
