package smeshing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// errOtherPoet: a server is not one that the identity registered with.
var errOtherPoet = errors.New("no registration with this address or public key")

// found is the membership of the identity in a round.
type found struct {
	poets.Membership
	round string
}

// fetch waits for the rounds to end, and stores the best proof that arrives in time (spec 04 §5.9).
func (w *worker) fetch(ctx context.Context, c *challenge, hash wire.Hash32, registered []registration) error {
	began := w.now()
	w.status.waitForRound(ctx, c)
	registered = slices.DeleteFunc(slices.Clone(registered), func(r registration) bool { return r.Challenge != hash })
	begins := w.times().RoundEnds(c.Publish)
	for i := range registered {
		begins = earliest(begins, w.times().ProofDue(c.Publish, registered[i].End))
	}
	if err := w.sleepers.Sleep(ctx, w.deps.Clock, begins); err != nil {
		return err
	}
	group, asking := actor.NewGroup(ctx)
	defer group.Stop()
	servers := w.poets(registered)
	all := newProofs(w, len(servers))
	moved := slices.ContainsFunc(registered, w.isMoved)
	for _, server := range servers {
		own := slices.IndexFunc(registered, func(r registration) bool { return r.Poet == server.Name() })
		due := w.times().RoundEnds(c.Publish)
		if own >= 0 {
			due = w.times().ProofDue(c.Publish, registered[own].End)
		}
		// An address that was removed is not awaited if its PoET may be at another one.
		all.expect(server, len(w.schedule().PoETs) == 0 || (own >= 0 || moved) && !w.isRemoved(server.Name()))
		group.Spawn(func() { w.fetchFrom(asking, server, c.Publish, due, registered, all.outcomes) })
	}
	best, err := all.best(asking, c, began)
	if err != nil {
		return err
	}
	group.Stop()
	return w.choose(ctx, c, best.poet, &best.value, all.fetched)
}

// fetchFrom asks one server until it has a final reply or ctx ends.
func (w *worker) fetchFrom(
	ctx context.Context, server *poets.Server, publish wire.EpochID, due time.Time, registered []registration,
	outcomes chan<- outcome[found],
) {
	due = due.Add(poets.Jitter(w.times().ProofJitter()))
	for tries := 1; w.deps.Clock.Sleep(ctx, due) == nil; tries++ {
		o := outcome[found]{poet: server.Name()}
		o.value, o.err = w.find(ctx, server, publish, registered)
		if ctx.Err() != nil {
			return
		}
		o.final = o.err == nil || errors.Is(o.err, poets.ErrNotMember) || errors.Is(o.err, errOtherPoet)
		if o.final || tries == 1 {
			outcomes <- o
		}
		if o.final {
			return
		}
		due = w.now().Add(w.poetPause(tries))
	}
}

// find looks for the challenge in the round that was named at the server's address. If none was, it tries the rounds
// of other addresses with the server's public key, because PoETs move. Any server can claim any key, so a key only
// selects what is requested: the evidence is a valid proof that contains the challenge.
func (w *worker) find(
	ctx context.Context, server *poets.Server, publish wire.EpochID, registered []registration,
) (found, error) {
	if own := slices.IndexFunc(registered, func(r registration) bool { return r.Poet == server.Name() }); own >= 0 {
		return findIn(ctx, server, publish, &registered[own])
	}
	info, failed := server.Info(ctx)
	errs := make([]error, len(registered))
	var calls []func(context.Context) (found, error)
	for i, r := range registered {
		unknown := failed != nil || info.ServicePubkey == nil || r.Key == nil
		if unknown && w.isMoved(r) || !unknown && bytes.Equal(r.Key, info.ServicePubkey) {
			calls = append(calls, func(ctx context.Context) (f found, _ error) {
				f, errs[i] = findIn(ctx, server, publish, &r)
				return f, errs[i]
			})
		}
	}
	if len(calls) == 0 {
		return found{}, cmp.Or(failed, errOtherPoet)
	}
	// Side by side: a liar with this key may have named a round that never ends.
	f, err := shared.First(ctx, calls...)
	// One round that may still arrive is a reason to ask again.
	for _, open := range errs {
		if err != nil && open != nil && !errors.Is(open, poets.ErrNotMember) {
			return f, open
		}
	}
	return f, err
}

// downloadProof asks the identity's PoETs for the proof that its challenge refers to, and reports whether it is stored.
// An imported challenge may refer to one that this node lacks, and that no other ATX brings.
func (w *worker) downloadProof(ctx context.Context) bool {
	rows, err := w.stored.load(ctx)
	if err != nil || rows.challenge == nil || rows.challenge.Ref == nil {
		return false
	}
	var calls []func(context.Context) (found, error)
	for _, server := range w.poets(rows.registrations) {
		calls = append(calls, func(ctx context.Context) (found, error) {
			f, err := w.find(ctx, server, rows.challenge.Publish, rows.registrations)
			if err == nil && f.Ref != *rows.challenge.Ref {
				err = errOtherPoet
			}
			return f, err
		})
	}
	_, err = shared.First(ctx, calls...)
	return len(calls) > 0 && err == nil
}

func findIn(ctx context.Context, server *poets.Server, publish wire.EpochID, r *registration) (found, error) {
	m, err := server.Find(ctx, publish, r.Round, r.Challenge)
	return found{m, r.Round}, err
}

// choose stores the proof of a PoET, and the ticks of all that returned one.
func (w *worker) choose(ctx context.Context, c *challenge, poet string, f *found, all []atx.FetchedProof) error {
	nodes := make([]byte, 0, 32*len(f.Proof.Nodes))
	for i := range f.Proof.Nodes {
		nodes = append(nodes, f.Proof.Nodes[i][:]...)
	}
	err := w.stored.tx(ctx, "poet proof", func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, statement("choose_proof"), w.id, f.Ref, poet, nodes, f.Proof.LeafIndex,
			c.Publish, store.Column(all, func(p *atx.FetchedProof) string { return p.Poet }),
			store.Column(all, func(p *atx.FetchedProof) int64 { return int64(p.Leaves / w.cfg.Network.TickSize) }))
		if err != nil {
			return err
		}
		return w.emitTx(ctx, tx, fmt.Sprint(c.Publish), &events.PoetBestProof{
			Node: w.id, URL: poet, Round: f.round, Ticks: f.Leaves / w.cfg.Network.TickSize,
		})
	})
	if err == nil {
		c.Ref = new(f.Ref)
		c.Membership = f.Proof
	}
	return err
}
