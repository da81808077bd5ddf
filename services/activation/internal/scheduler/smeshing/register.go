package smeshing

import (
	"context"
	"fmt"
	"sync"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// register registers with PoETs concurrently, until their rounds begin (spec 04 §5.8). It returns
// the successful registrations.
func (w *worker) register(ctx context.Context, c *challenge, hash wire.Hash32, step *atx.Step) ([]registration, error) {
	var signature wire.EdSignature
	err := w.inTime(ctx, "signature", func(ctx context.Context) (err error) {
		w.setStep(ctx, read.StepRegister, c.Publish, step.Abort)
		signature, err = w.sign(ctx, signing.SignPoet{Challenge: hash})
		return err
	})
	if err != nil {
		return nil, err
	}
	request := &poets.Registration{
		Node: w.id, Challenge: hash, Prefix: w.prefix[:], Signature: signature,
		Deadline: step.Deadline, CertifyRequest: w.certifyRequest,
	}
	group, ctx := actor.NewGroup(ctx)
	trying, cancel := w.deps.Clock.WithDeadline(ctx, step.Abort)
	defer cancel()
	var mu sync.Mutex
	var done []registration
	var failed error
	for _, name := range step.Register {
		group.Spawn(func() {
			r, err := w.registerAt(ctx, trying, name, c, request)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err == nil:
				done = append(done, r)
			case r.Poet != "": // accepted there, but not stored here
				failed = err
			default:
				w.log.Warn("PoET registration failed", "poet", name, "err", err)
			}
		})
	}
	group.Join()
	return done, failed
}

func (w *worker) registerAt(
	ctx, trying context.Context, name string, c *challenge, request *poets.Registration,
) (registration, error) {
	var got poets.Registered
	err := w.inTime(trying, "registration", func(ctx context.Context) (err error) {
		got, err = w.deps.PoETs.Server(name).Register(ctx, request)
		return err
	})
	w.metrics.countRequest(opRegister, err)
	if err != nil {
		return registration{}, err
	}
	r := registration{Poet: name, Round: got.Round, Challenge: request.Challenge, End: got.End}
	return r, w.retryTx(ctx, "registration", func(tx pgx.Tx) error {
		if err := w.insertRegistration(ctx, tx, &r); err != nil {
			return err
		}
		return w.emitTx(ctx, tx, fmt.Sprintf("%d/%s", c.Publish, name), &events.PoetRegistered{
			Node: w.id, URL: name, Round: r.Round,
		})
	})
}

func (w *worker) insertRegistration(ctx context.Context, tx pgx.Tx, r *registration) error {
	_, err := tx.Exec(ctx,
		`INSERT INTO registrations (node_id, poet, challenge, round, round_end) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT (node_id, poet) DO UPDATE SET challenge = excluded.challenge, round = excluded.round,
		round_end = excluded.round_end`,
		w.id[:], r.Poet, r.Challenge[:], r.Round, r.End.UnixNano())
	return err
}

// sign requests a signature from the guard. A refusal of the slot is permanent.
func (w *worker) sign(ctx context.Context, r signing.Request) (wire.EdSignature, error) {
	v, err := w.signing.Do(ctx, guard.Item{NodeID: w.id, Request: r})
	if err != nil {
		return wire.EdSignature{}, err
	}
	switch v.Outcome {
	case guard.Signed:
		return v.Signature, nil
	case guard.NotHeld:
		return wire.EdSignature{}, fmt.Errorf("%w: %s", errLost, v.Reason)
	case guard.Inactive:
		return wire.EdSignature{}, fmt.Errorf("the identity does not sign now: %s", v.Reason)
	default:
		return wire.EdSignature{}, fmt.Errorf("%w: %v: %s", errPermanent, r.Slot(), v.Reason)
	}
}

// fetch waits for the rounds to end and chooses the best available proof (spec 04 §5.9).
func (w *worker) fetch(ctx context.Context, c *challenge, hash wire.Hash32, registered []registration) error {
	ends := w.calendar.RoundEnds(c.Publish)
	w.setStep(ctx, read.StepWaitPoet, c.Publish, ends)
	w.emit(ctx, fmt.Sprint(c.Publish), &events.PoetWaitProof{
		Node: w.id, Publish: c.Publish, Target: c.Publish + 1, Wait: max(0, ends.Sub(w.now())), Until: ends,
	})
	group, waiting := actor.NewGroup(ctx)
	var mu sync.Mutex
	var list []atx.FetchedProof
	rounds := make(map[string]*poets.Round)
	places := make(map[string]registration)
	for _, r := range registered {
		server := w.deps.PoETs.Server(r.Poet)
		if server == nil || r.Challenge != hash {
			continue
		}
		group.Spawn(func() {
			round, err := w.await(waiting, server, &r, c.Publish)
			if err != nil {
				if waiting.Err() == nil {
					w.log.Warn("PoET proof not available", "poet", r.Poet, "round", r.Round, "err", err)
				}
				return
			}
			mu.Lock()
			defer mu.Unlock()
			list = append(list, atx.FetchedProof{Poet: r.Poet, Leaves: round.Leaves})
			rounds[r.Poet], places[r.Poet] = round, r
		})
	}
	group.Join()
	best, err := atx.BestProof(list)
	if err != nil {
		return err
	}
	return w.choose(ctx, c, hash, places[best.Poet], rounds[best.Poet])
}

// await returns a round that has ended and contains the challenge.
func (w *worker) await(
	ctx context.Context, server *poets.Server, r *registration, publish wire.EpochID,
) (*poets.Round, error) {
	end := r.End
	if end.After(w.calendar.ProofDeadline(publish)) {
		end = w.calendar.RoundEnds(publish) // the PoET's end is impossible
	}
	if err := w.deps.Clock.Sleep(ctx, end.Add(poets.Jitter(w.calendar.ProofJitter()))); err != nil {
		return nil, err
	}
	round, err := server.Proof(ctx, r.Round)
	w.metrics.countRequest(opProof, err)
	if err != nil {
		return nil, err
	}
	if _, ok := round.Membership(r.Challenge); !ok {
		return nil, fmt.Errorf("round %q does not contain the challenge", r.Round)
	}
	return round, nil
}

func (w *worker) choose(
	ctx context.Context, c *challenge, hash wire.Hash32, at registration, round *poets.Round,
) error {
	membership, ok := round.Membership(hash)
	if !ok {
		return atx.ErrPoetUnstable
	}
	nodes := make([]byte, 0, 32*len(membership.Nodes))
	for i := range membership.Nodes {
		nodes = append(nodes, membership.Nodes[i][:]...)
	}
	err := w.tx(ctx, "poet proof", func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx,
			`UPDATE challenges SET poet_ref = $2, poet = $3, member_nodes = $4, member_index = $5 WHERE node_id = $1`,
			w.id[:], round.Ref[:], at.Poet, nodes, int64(membership.LeafIndex))
		if err != nil {
			return err
		}
		return w.emitTx(ctx, tx, fmt.Sprint(c.Publish), &events.PoetBestProof{
			Node: w.id, URL: at.Poet, Round: at.Round, Ticks: round.Leaves / w.cfg.Network.TickSize,
		})
	})
	if err == nil {
		c.Ref, c.Membership = &round.Ref, membership
	}
	return err
}
