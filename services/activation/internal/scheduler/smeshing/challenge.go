package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/schedule"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// hash is what the identity registers with PoETs.
func (c *challenge) hash(version uint8) wire.Hash32 {
	if version == atx.Version1 {
		v1 := c.v1()
		return v1.Hash()
	}
	v2 := wire.NIPostChallengeV2{
		PublishEpoch: c.Publish, PositioningATXID: c.Positioning, InitialPost: c.Initial,
	}
	if c.Previous != nil {
		v2.PrevATXID = *c.Previous
	}
	return v2.Hash()
}

func (c *challenge) v1() wire.NIPostChallengeV1 {
	v1 := wire.NIPostChallengeV1{
		PublishEpoch: c.Publish, Sequence: c.Sequence, PositioningATXID: c.Positioning,
		CommitmentATXID: c.Commitment, InitialPost: c.Initial,
	}
	if c.Previous != nil {
		v1.PrevATXID = *c.Previous
	}
	return v1
}

// errAwaited: the identity published an ATX that is not stored here.
var errAwaited = errors.New("the last ATX of the identity has not arrived")

// previous returns the identity's last ATX, or nil. It fails while a later one is known to exist:
// building on an older ATX twice is malfeasance.
func (w *worker) previous(ctx context.Context) (*atx.Row, error) {
	var id []byte
	var epoch int64
	err := w.deps.DB.QueryRow(ctx, `SELECT atx, publish_epoch FROM awaited_atxs AS w
		WHERE node_id = $1 AND NOT EXISTS (SELECT FROM atxs WHERE id = w.atx)`, w.id[:]).Scan(&id, &epoch)
	if err == nil {
		return nil, fmt.Errorf("%w: %x of epoch %d, published by another node", errAwaited, id, epoch)
	}
	if !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("read awaited ATX: %w", err)
	}
	last, err := w.lastATX(ctx)
	if err != nil {
		return nil, err
	}
	b, err := w.readBackup()
	if b.isAheadOf(last) {
		return nil, fmt.Errorf("%w: %v of epoch %d, which the database has lost", errAwaited, b.ATX.ID, b.ATX.Publish)
	}
	return last, err
}

// checkPrevious fails permanently if the identity has got an ATX after the one that the challenge builds on, as from
// another node with its key. Two ATXs on the same previous one are malfeasance.
func (w *worker) checkPrevious(ctx context.Context, c *challenge) error {
	var outdated bool
	err := w.deps.DB.QueryRow(ctx, `SELECT EXISTS (SELECT FROM atxs_of($1) WHERE publish_epoch < $2::bigint
		AND ($3::bytea IS NULL OR publish_epoch > (SELECT publish_epoch FROM atxs WHERE id = $3)))`,
		w.id[:], int64(c.Publish), bytesOf(c.Previous)).Scan(&outdated)
	if err == nil && outdated {
		err = fmt.Errorf("%w: the challenge does not build on the identity's last ATX", errPermanent)
	}
	return err
}

func (w *worker) lastATX(ctx context.Context) (*atx.Row, error) {
	var id []byte
	var publish, base, ticks, sequence, nonce int64
	err := w.deps.DB.QueryRow(ctx, `SELECT id, publish_epoch, base_height, tick_count, sequence, vrf_nonce
		FROM atxs_of($1) ORDER BY publish_epoch DESC, received DESC LIMIT 1`, w.id[:]).
		Scan(&id, &publish, &base, &ticks, &sequence, &nonce)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read last ATX: %w", err)
	}
	return &atx.Row{
		ID: wire.ATXID(id), PublishEpoch: wire.EpochID(publish), NodeID: w.id, BaseHeight: uint64(base),
		Ticks: uint64(ticks), Sequence: uint64(sequence), VRFNonce: uint64(nonce),
	}, nil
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
		listed := w.deps.Listed()
		err = w.inTurn(ctx, "challenge", func(ctx context.Context) error {
			prev, err := w.previous(ctx)
			if err != nil {
				return err
			}
			now := w.now()
			if plan = st.Plan(w.times(), now, max(epochOf(prev), spent)); first {
				w.metrics.observeWindow(w.times(), plan, now)
			}
			if !plan.Wait && (listed || waited == plan.Publish) {
				c, err = w.build(ctx, plan.Publish, prev, &st)
			}
			return err
		})
		switch {
		case errors.Is(err, errSpent):
			spent = plan.Publish
		case err != nil:
			return nil, err
		case c != nil:
			return c, w.backUpSchedule(&st)
		case !plan.Wait:
			waited = plan.Publish
			w.waitListedWithin(ctx, plan.Publish)
		default:
			if err := w.waitWindow(ctx, &plan); err != nil {
				return nil, err
			}
		}
	}
}

// waitListedWithin waits for half of the time that is left to register. After that, building on what the node has is
// better than losing the epoch: a challenge cancels no identity.
func (w *worker) waitListedWithin(ctx context.Context, publish wire.EpochID) {
	now := w.now()
	ctx, cancel := w.deps.Clock.WithDeadline(ctx, now.Add(w.times().RoundStart(publish).Sub(now)/2))
	defer cancel()
	_ = w.waitListed(ctx)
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
		case <-w.replan:
			return errReplan
		case <-certifying.Done():
			return nil
		}
	})
	w.certify(certifying, group)
	w.setStep(ctx, read.StepWaitWindow, plan.Publish, plan.WaitUntil)
	w.emit(ctx, fmt.Sprintf("%d/%s", plan.Publish, w.schedule().Name), &events.PoetWaitRound{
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
	group.Stop()
	w.setStep(ctx, read.StepRegister, plan.Publish, w.times().RoundStart(plan.Publish))
	return context.Cause(ctx)
}

// build stores a challenge, and updates the state of the identity's schedule.
func (w *worker) build(
	ctx context.Context, publish wire.EpochID, prev *atx.Row, st *schedule.State,
) (*challenge, error) {
	w.setStep(ctx, read.StepRegister, publish, w.times().RoundStart(publish))
	c := &challenge{Publish: publish, Sequence: atx.NextSequence(prev)}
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
	stored, noted := new(challenge), *st
	err := w.tx(ctx, "challenge", func(tx pgx.Tx) error {
		if err := w.insertChallenge(ctx, tx, c); err != nil {
			return err
		}
		err := scanChallenge(tx.QueryRow(ctx, selectChallenge, w.id[:]), stored)
		if err == nil {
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
		if c.Positioning = last.Positioning; c.hash(w.cfg.Network.ATXVersionAt(c.Publish)) != last.Hash {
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
	rows, err := w.load(ctx)
	if err != nil {
		return err
	}
	p := rows.initial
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
	c.Initial, c.Commitment = &p.Post, &p.Commitment
	return nil
}

func (w *worker) insertChallenge(ctx context.Context, tx pgx.Tx, c *challenge) error {
	var nonce, pow *int64
	var indices []byte
	if c.Initial != nil {
		n, p := int64(c.Initial.Nonce), int64(c.Initial.Pow)
		nonce, pow, indices = &n, &p, c.Initial.Indices
		if indices == nil {
			indices = []byte{}
		}
	}
	_, err := tx.Exec(ctx, `INSERT INTO challenges (node_id, publish_epoch, sequence, previous, positioning, commitment,
		nonce, indices, pow)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (node_id) DO NOTHING`,
		w.id[:], int64(c.Publish), int64(c.Sequence), bytesOf(c.Previous),
		c.Positioning[:], bytesOf(c.Commitment), nonce, indices, pow)
	return err
}

func bytesOf(id *wire.ATXID) []byte {
	if id == nil {
		return nil
	}
	return id[:]
}
