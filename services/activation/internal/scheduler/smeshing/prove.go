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
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errProof: the PostProvider returned a proof that the network would reject.
var errProof = errors.New("PoST proof is not usable")

var errNoCoinbase = errors.New("no coinbase is set, so the rewards would be lost; set one for the node")

func (w *worker) currentCoinbase(ctx context.Context) (wire.Address, error) {
	options, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return wire.Address{}, err
	}
	return *cmp.Or(options.Coinbase, w.coinbase.Load()), nil
}

// prove makes the PoST proof on the PoET's proof (spec 04 §5.10).
func (w *worker) prove(ctx context.Context, c *challenge, initial *initialPost, abort time.Time) (*nipost, error) {
	w.status.setStep(ctx, read.StepProve, c.Publish, abort)
	if w.cfg.CheckCoinbase {
		if coinbase, err := w.currentCoinbase(ctx); coinbase == (wire.Address{}) {
			return nil, cmp.Or(err, errNoCoinbase)
		}
	}
	info, ok, err := w.deps.PostProvider.Info(ctx, w.id)
	if err == nil && ok && !info.Claimed { // without data the proof waits for it
		err = w.fits(ctx, c, initial, &info)
	}
	if err != nil {
		return nil, err
	}
	st, err := read.ScheduleOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return nil, err
	}
	due := w.cfg.Schedules.Window(&w.cfg.Network, &st, c.Publish).Closes
	proof, err := w.provePost(ctx, wire.Hash32(*c.Ref), due, abort)
	if err == nil {
		err = w.fits(ctx, c, initial, &proof.Info)
	}
	if err != nil {
		return nil, err
	}
	coinbase, err := w.currentCoinbase(ctx)
	if err != nil {
		return nil, err
	}
	n := &nipost{
		Post: proof.Post, LabelsPerUnit: proof.Info.LabelsPerUnit, Units: proof.Info.Units,
		VRFNonce: *proof.Info.Nonce, Coinbase: coinbase,
	}
	err = w.stored.tx(ctx, "nipost", func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("insert_nipost"), w.id, n.Post.Nonce, n.Post.Indices, n.Post.Pow,
			n.LabelsPerUnit, n.Units, n.VRFNonce, n.Coinbase)
	})
	if err != nil {
		return nil, err
	}
	return n, nil
}

// fits returns an error if the challenge's ATX cannot be built on the data, which may have been
// replaced since the initial proof.
func (w *worker) fits(ctx context.Context, c *challenge, initial *initialPost, info *PostInfo) error {
	if c.Initial == nil {
		return w.stored.checkCommitment(ctx, info.Commitment)
	}
	if initial != nil && info.Commitment == initial.Commitment && info.Units == initial.Units {
		return nil // it was verified with these
	}
	valid, err := w.checkInitial(ctx, c.Initial, info.Commitment, info.Units)
	if err == nil && (!valid || info.Commitment != *c.Commitment) {
		return errInitialPost
	}
	return err
}

// provePost requests a proof and validates it as the network does.
func (w *worker) provePost(ctx context.Context, challenge wire.Hash32, due, abort time.Time) (PostProof, error) {
	w.status.emit(ctx, challenge.String(), &events.PostStart{Node: w.id, Challenge: challenge})
	if !abort.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = w.deps.Clock.WithDeadline(ctx, abort)
		defer cancel()
	}
	began := w.now()
	proof, err := w.deps.PostProvider.Prove(ctx, w.id, challenge, due, abort)
	if err == nil {
		w.metrics.post.Set(float64(w.now().Sub(began)))
		err = w.usable(ctx, challenge, &proof)
	}
	if ctx.Err() != nil {
		return proof, context.Cause(ctx)
	}
	key := challenge.String()
	if err != nil {
		key += fmt.Sprintf("/%d", w.now().UnixNano())
	}
	w.status.emit(ctx, key, &events.PostComplete{Node: w.id, Challenge: challenge, Failed: err != nil})
	if err != nil {
		return proof, fmt.Errorf("prove PoST data: %w", err)
	}
	return proof, nil
}

func (w *worker) usable(ctx context.Context, challenge wire.Hash32, proof *PostProof) error {
	i := &proof.Info
	switch {
	case i.Node != w.id:
		return fmt.Errorf("%w: it is of identity %v", errProof, i.Node)
	case i.Nonce == nil:
		return fmt.Errorf("%w: the data has no VRF nonce", errProof)
	case i.LabelsPerUnit != w.cfg.Network.Post.LabelsPerUnit:
		return fmt.Errorf("%w: the data has %d labels per unit", errProof, i.LabelsPerUnit)
	}
	nonce, err := w.deps.PostVerifier.Nonce(&post.NonceClaim{
		NodeID: w.id, CommitmentATX: i.Commitment, NumUnits: i.Units, LabelsPerUnit: i.LabelsPerUnit, Nonce: *i.Nonce,
	})
	if err != nil {
		return err
	}
	if !nonce {
		return fmt.Errorf("%w: the VRF nonce is not valid", errProof)
	}
	valid, err := w.valid(ctx, &proof.Post, post.Statement{
		NodeID: w.id, CommitmentATX: i.Commitment, Challenge: challenge, NumUnits: i.Units,
	})
	if err == nil && !valid {
		return fmt.Errorf("%w: it is not valid", errProof)
	}
	return err
}
