package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// hash is what the identity registers with PoETs.
func (c *challenge) hash(version uint8) wire.Hash32 {
	if version == atx.Version1 {
		v1 := c.v1()
		return v1.Hash()
	}
	v2 := wire.NIPostChallengeV2{
		PublishEpoch: c.Publish, PositioningATXID: c.Positioning, InitialPost: c.Initial, PrevATXID: c.previous(),
	}
	return v2.Hash()
}

func (c *challenge) v1() wire.NIPostChallengeV1 {
	return wire.NIPostChallengeV1{
		PublishEpoch: c.Publish, Sequence: c.Sequence, PrevATXID: c.previous(), PositioningATXID: c.Positioning,
		CommitmentATXID: c.Commitment, InitialPost: c.Initial,
	}
}

// previous returns the zero id for an initial ATX.
func (c *challenge) previous() wire.ATXID { return *cmp.Or(c.Previous, new(wire.ATXID)) }

// buildsOn reports whether there is a challenge, and it is for the successor of an ATX.
func (c *challenge) buildsOn(a *localATX) bool { return c != nil && c.previous() == a.ID }

func (s *progressStore) lastATX(ctx context.Context) (*atx.Row, error) {
	return store.Query[atx.Row](ctx, s.deps.DB, statement("last_atx"), s.id).Into(func(r *atx.Row) []any {
		return []any{&r.NodeID, &r.ID, &r.PublishEpoch, &r.BaseHeight, &r.Ticks, &r.Sequence, &r.VRFNonce}
	}).OrNil()
}

// errSpent: the identity had another challenge for the epoch.
var errSpent = errors.New("another challenge was built for this epoch")

// challenge waits until registration opens, chooses what to build on, and stores it (spec 04 §5.6).
func (w *worker) challenge(ctx context.Context) (*challenge, error) {
	var spent, waited wire.EpochID
	for first := true; ; first = false {
		st, err := w.followNext(ctx) // again after waiting: another schedule or a newer ATX changes the plan
		if err != nil {
			return nil, err
		}
		var c *challenge
		var plan atx.Plan
		ready := w.isReady(ctx)
		err = w.inTurn(ctx, "challenge", func(ctx context.Context) error {
			prev, err := w.stored.previous(ctx)
			if err != nil {
				return err
			}
			now := w.now()
			plan = st.Plan(w.times(), now, max(epochOf(prev), spent))
			if first {
				w.metrics.observeWindow(w.times(), plan, now)
			}
			if !plan.Wait && (ready || waited == plan.Publish) {
				c, err = w.build(ctx, plan.Publish, prev, nil, &st)
			}
			return err
		})
		switch {
		case errors.Is(err, errSpent):
			spent = plan.Publish
		case err != nil:
			return nil, err
		case c != nil:
			return c, w.backup.update(func(b *backup) { b.setSchedule(&st); b.setChallenge(c, nil) })
		case !plan.Wait:
			waited = plan.Publish
			w.waitReady(ctx, plan.Publish)
		default:
			if err := w.waitWindow(ctx, &plan); err != nil {
				return nil, err
			}
		}
	}
}

// isReady reports whether the node has the ATXs of its peers, and the identity is not halted. A PoET accepts one
// challenge of an identity for each round, so a halted identity lets the node that may sign for it register first.
func (w *worker) isReady(ctx context.Context) bool {
	if !w.deps.Listed() {
		return false
	}
	var halted bool
	_ = w.inTurn(ctx, "signing state", func(ctx context.Context) error { // the next query reports the error
		record, err := guard.Stored(ctx, w.deps.DB, w.id)
		halted = err == nil && record.State() == signing.Halted
		return err
	})
	return !halted
}

// waitReady waits for half of the time that is left to register. After that, building on what the node has is better
// than losing the epoch: a challenge cancels no identity.
func (w *worker) waitReady(ctx context.Context, publish wire.EpochID) {
	now := w.now()
	ctx, cancel := w.deps.Clock.WithDeadline(ctx, now.Add(w.times().RoundStart(publish).Sub(now)/2))
	defer cancel()
	if w.waitSync(ctx, w.deps.Listed) == nil && !w.isReady(ctx) {
		<-ctx.Done()
	}
}

func epochOf(prev *atx.Row) wire.EpochID {
	if prev == nil {
		return 0
	}
	return prev.PublishEpoch
}

// errReplan ends the wait for a window.
var errReplan = errors.New("the schedule may have changed")

// waitWindow gets certificates while it waits. It returns early if the schedule may have changed.
func (w *worker) waitWindow(ctx context.Context, plan *atx.Plan) error {
	group, certifying := actor.NewGroup(ctx)
	defer group.Stop()
	group.Go(func() error {
		select {
		case <-w.replan.C():
			return errReplan
		case <-certifying.Done():
			return nil
		}
	})
	w.certify(certifying, group)
	w.status.setStep(ctx, read.StepWaitWindow, plan.Publish, plan.WaitUntil)
	w.status.emit(ctx, fmt.Sprintf("%d/%s", plan.Publish, w.schedule().Name), &events.PoetWaitRound{
		Node: w.id, Current: plan.Registration, Publish: plan.Publish,
		Wait: plan.WaitUntil.Sub(w.now()), Until: plan.WaitUntil,
	})
	err := w.sleepers.Sleep(certifying, w.deps.Clock, plan.WaitUntil)
	if errors.Is(err, errReplan) {
		return nil
	}
	if err != nil {
		return err
	}
	defer w.preparing.Begin()()
	group.Stop()
	w.status.setStep(ctx, read.StepRegister, plan.Publish, w.times().RoundStart(plan.Publish))
	return context.Cause(ctx)
}

// build stores a challenge, and updates the state of the identity's schedule. withheld has the bytes of prev if that
// is not published; the challenge then replaces the stored progress.
func (w *worker) build(
	ctx context.Context, publish wire.EpochID, prev *atx.Row, withheld []byte, st *schedule.State,
) (*challenge, error) {
	if w.deps.ClockDoubted() && !w.deps.Synced() {
		return nil, errClock
	}
	w.status.setStep(ctx, read.StepRegister, publish, w.times().RoundStart(publish))
	c := &challenge{Publish: publish, Sequence: atx.NextSequence(prev), Withheld: withheld}
	if prev == nil {
		if err := w.initial(ctx, c); err != nil {
			return nil, err
		}
	} else {
		c.Previous = &prev.ID
	}
	if err := w.choosePositioning(ctx, c, prev, &st.Last); err != nil {
		return nil, err
	}
	// A try that timed out during its commit may have stored a challenge, which then is the one to use.
	stored := new(challenge)
	noted := *st
	err := w.stored.tx(ctx, "challenge", func(tx pgx.Tx) (err error) {
		if withheld != nil {
			if err := w.stored.clear(ctx, tx); err != nil {
				return err
			}
		}
		if err := w.stored.insertChallenge(ctx, tx, c); err != nil {
			return err
		}
		if stored, err = w.stored.challenge(ctx, tx); err == nil {
			w.noteChallenge(&noted, stored)
			noted, err = db.MergeScheduleTx(ctx, tx, w.id, &noted)
		}
		return err
	})
	if err == nil {
		*st = noted
	}
	return stored, err
}

// choosePositioning completes a challenge. One that has missed its registration may try a later phase, but only
// unchanged.
func (w *worker) choosePositioning(ctx context.Context, c *challenge, prev *atx.Row, last *schedule.Challenge) error {
	if c.Publish == last.Publish {
		c.Positioning = last.Positioning
		if c.hash(w.cfg.Network.ATXVersionAt(c.Publish)) != last.Hash {
			return errSpent
		}
		return nil
	}
	ends, limited := w.times().SelectionEnds(c.Publish)
	if !limited {
		ends = time.Time{}
	}
	key := searchKey{limit: c.Publish - 1, phase: w.schedule().PhaseShift}
	found, err := w.search.find(ctx, w.Smesher, key, w.id, ends)
	c.Positioning = atx.ChoosePositioning(w.cfg.Network.Genesis.GoldenATX(), found, prev)
	return err
}

// initial adds the initial PoST proof, if it is still valid.
func (w *worker) initial(ctx context.Context, c *challenge) error {
	p, err := w.stored.initialPost(ctx)
	if err != nil {
		return err
	}
	if p == nil || !wire.IsZero(p.Challenge) {
		return errInitialPost
	}
	valid, err := w.checkInitial(ctx, &p.Post, p.Commitment, p.Units)
	if err != nil {
		return err
	}
	if !valid {
		return errInitialPost
	}
	c.Initial = &p.Post
	c.Commitment = &p.Commitment
	return nil
}

func (s *progressStore) insertChallenge(ctx context.Context, tx pgx.Tx, c *challenge) error {
	var nonce, pow *int64
	var indices []byte
	if c.Initial != nil {
		n := int64(c.Initial.Nonce)
		p := int64(c.Initial.Pow)
		nonce = &n
		pow = &p
		indices = c.Initial.Indices
		if indices == nil {
			indices = []byte{}
		}
	}
	return store.Exec(ctx, tx, statement("insert_challenge"), s.id, c.Publish, c.Sequence, c.Previous,
		c.Positioning, c.Commitment, nonce, indices, pow, c.Withheld)
}
