package smeshing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// errOtherPoet means that the identity has not registered with the PoET behind a server.
var errOtherPoet = errors.New("no registration with this address or public key")

// poetProof is a valid proof of a PoET round that contains the identity's challenge.
type poetProof struct {
	poets.Membership
	poet  string
	round string
}

// fetchPoetProof waits for the end of the round, asks all PoETs at once, and chooses the best proof that arrives in
// time (spec 04 §5.9). It stores the choice, and adds it to the challenge.
func (w *worker) fetchPoetProof(ctx context.Context, challenge *challenge, registered []registration) error {
	began := w.now()
	w.status.showRegistered(ctx, challenge.Publish)
	hash := challenge.hash(&w.cfg.Network)
	registered = slices.DeleteFunc(slices.Clone(registered), func(r registration) bool { return r.Challenge != hash })

	// Nothing can be fetched before the first PoET is due, so the worker sleeps until then.
	firstDue := w.times().RoundEnds(challenge.Publish)
	for _, r := range registered {
		firstDue = earliest(firstDue, w.times().ProofDue(challenge.Publish, r.End))
	}
	if err := w.sharedTimers.Sleep(ctx, w.deps.Clock, firstDue); err != nil {
		return err
	}

	duty := w.duties.Begin()
	defer duty.End()
	group, fetchCtx := actor.NewGroup(ctx)
	defer group.Stop()
	servers := w.poets(registered)
	collector := newProofCollector(w, challenge, len(servers))
	for _, server := range servers {
		if w.shouldHaveProof(server, registered) {
			collector.expect(server.Name())
		}
		group.Spawn(func() {
			if found := w.pollForProof(fetchCtx, server, challenge.Publish, registered, collector.results); found {
				duty.Fulfil()
			}
		})
	}
	best, err := collector.waitForBest(fetchCtx, began)
	if err != nil {
		return err
	}
	group.Stop()

	// All identities get their proofs at the same moment. Throttling this step paces those after it, too.
	err = w.throttled(ctx, "PoET proof", func(ctx context.Context) error {
		return w.store.savePoetProof(ctx, challenge.Publish, &best, collector.fetched)
	})
	if err != nil {
		return err
	}
	challenge.Ref = new(best.Ref)
	challenge.Membership = best.Proof
	return nil
}

// shouldHaveProof reports whether a server is worth waiting for. If the address of a registration was removed from the
// schedule, its PoET may have moved to any of the remaining addresses.
func (w *worker) shouldHaveProof(server *poets.Server, registered []registration) bool {
	if len(w.schedule().PoETs) == 0 {
		return true // only the addresses of the registrations are left
	}
	if !w.isInSchedule(server.Name()) {
		return false
	}
	return registrationAt(server, registered) != nil || slices.ContainsFunc(registered, w.mayHaveMoved)
}

// pollForProof asks one server from the time at which its proof is due, until it has a final result or ctx ends. It
// sends the first failure and the final result.
func (w *worker) pollForProof(
	ctx context.Context, server *poets.Server, publish wire.EpochID, registered []registration,
	results chan<- poetResult[poetProof],
) (found bool) {
	due := w.times().RoundEnds(publish)
	if r := registrationAt(server, registered); r != nil {
		due = w.times().ProofDue(publish, r.End)
	}
	nextTry := due.Add(poets.Jitter(w.times().ProofJitter()))
	for try := 1; ; try++ {
		if err := w.deps.Clock.Sleep(ctx, nextTry); err != nil {
			return false
		}
		proof, err := w.requestProof(ctx, server, publish, registered)
		if ctx.Err() != nil {
			return false
		}
		retryIsUseless := errors.Is(err, poets.ErrNotMember) || errors.Is(err, errOtherPoet)
		if err == nil || retryIsUseless {
			results <- poetResult[poetProof]{poet: server.Name(), value: proof, err: err, final: true}
			return err == nil
		}
		if try == 1 {
			results <- poetResult[poetProof]{poet: server.Name(), err: err}
		}
		nextTry = w.now().Add(w.poetBackoff(try))
	}
}

// requestProof asks a server for the proof of the round for which the identity has registered there. Without such a
// registration it tries the registrations at other addresses, because a PoET may have moved to this server. Any server
// can claim any public key, so a key only selects what is requested: the evidence is a valid proof.
func (w *worker) requestProof(
	ctx context.Context, server *poets.Server, publish wire.EpochID, registered []registration,
) (poetProof, error) {
	if r := registrationAt(server, registered); r != nil {
		return requestRound(ctx, server, publish, r)
	}
	info, infoErr := server.Info(ctx)
	var serverKey []byte
	if infoErr == nil {
		serverKey = info.ServicePubkey
	}
	var candidates []registration
	for _, r := range registered {
		if w.mayBeSamePoet(r, serverKey) {
			candidates = append(candidates, r)
		}
	}
	if len(candidates) == 0 {
		return poetProof{}, cmp.Or(infoErr, errOtherPoet)
	}
	return requestAnyRound(ctx, server, publish, candidates)
}

// mayBeSamePoet reports whether a server at another address may be the PoET of a registration. A nil key is unknown.
func (w *worker) mayBeSamePoet(r registration, serverKey []byte) bool {
	if r.Key == nil || serverKey == nil {
		return w.mayHaveMoved(r)
	}
	return bytes.Equal(r.Key, serverKey)
}

// requestAnyRound requests the rounds of several registrations from one server, and returns the first proof. The
// requests are concurrent, because a lying PoET may have named a round that never ends.
func requestAnyRound(
	ctx context.Context, server *poets.Server, publish wire.EpochID, candidates []registration,
) (poetProof, error) {
	errs := make([]error, len(candidates))
	var requests []func(context.Context) (poetProof, error)
	for i := range candidates {
		requests = append(requests, func(ctx context.Context) (poetProof, error) {
			proof, err := requestRound(ctx, server, publish, &candidates[i])
			errs[i] = err
			return proof, err
		})
	}
	proof, allErrs := shared.First(ctx, requests...)
	if allErrs == nil {
		return proof, nil
	}
	// ErrNotMember would end the polling. So it is left out while the proof of another round may still arrive.
	for _, err := range errs {
		if !errors.Is(err, poets.ErrNotMember) {
			return poetProof{}, err
		}
	}
	return poetProof{}, allErrs
}

func requestRound(ctx context.Context, server *poets.Server, publish wire.EpochID, r *registration) (poetProof, error) {
	membership, err := server.Find(ctx, publish, r.Round, r.Challenge)
	return poetProof{Membership: membership, poet: server.Name(), round: r.Round}, err
}

// downloadChosenProof asks all PoETs for the proof that the stored challenge refers to, and reports whether one had it.
// Package poets stores each proof that it downloads. An imported challenge may refer to a proof that this node lacks.
func (w *worker) downloadChosenProof(ctx context.Context) bool {
	progress, err := w.store.load(ctx)
	if err != nil || !progress.challenge.hasPoetProof() {
		return false
	}
	var requests []func(context.Context) (poetProof, error)
	for _, server := range w.poets(progress.registrations) {
		requests = append(requests, func(ctx context.Context) (poetProof, error) {
			proof, err := w.requestProof(ctx, server, progress.challenge.Publish, progress.registrations)
			if err == nil && proof.Ref != *progress.challenge.Ref {
				return poetProof{}, errOtherPoet
			}
			return proof, err
		})
	}
	if len(requests) == 0 {
		return false
	}
	_, err = shared.First(ctx, requests...)
	return err == nil
}

// savePoetProof adds the chosen proof to the stored challenge. It also stores the ticks of all fetched proofs, so that
// operators can compare their PoETs.
func (s *progressStore) savePoetProof(
	ctx context.Context, publish wire.EpochID, chosen *poetProof, fetched []atx.FetchedProof,
) error {
	tickSize := s.cfg.Network.TickSize
	fetchedPoets := slicesx.Map(fetched, func(p *atx.FetchedProof) string { return p.Poet })
	fetchedTicks := slicesx.Map(fetched, func(p *atx.FetchedProof) int64 { return int64(p.Leaves / tickSize) })
	return s.fencedTx(ctx, "poet proof", func(tx pgx.Tx) error {
		err := store.Exec(ctx, tx, statement("choose_proof"), pgx.StrictNamedArgs{
			"node_id":       s.id,
			"poet_ref":      chosen.Ref,
			"poet":          chosen.poet,
			"member_nodes":  joinHashes(chosen.Proof.Nodes),
			"member_index":  chosen.Proof.LeafIndex,
			"publish_epoch": publish,
			"fetched_poets": fetchedPoets,
			"fetched_ticks": fetchedTicks,
		})
		if err != nil {
			return err
		}
		return s.emitTx(ctx, tx, fmt.Sprint(publish), &events.PoetBestProof{
			Node: s.id, URL: chosen.poet, Round: chosen.round, Ticks: chosen.Leaves / tickSize,
		})
	})
}
