package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// errUnusableProof means that the network would reject a proof of the PostProvider's data.
var errUnusableProof = errors.New("PoST proof is not usable")

var errNoCoinbase = errors.New("no coinbase is set, so the rewards would be lost; set one for the node")

// currentCoinbase returns the identity's own coinbase, or else the node's.
func (w *worker) currentCoinbase(ctx context.Context) (wire.Address, error) {
	options, err := read.OptionsOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return wire.Address{}, err
	}
	return *cmp.Or(options.Coinbase, w.coinbase.Load()), nil
}

// makeNIPost proves the PoST data against the chosen PoET proof, and stores the result (spec 04 §5.10).
func (w *worker) makeNIPost(ctx context.Context, progress *progress, deadline time.Time) (*nipost, error) {
	challenge := progress.challenge
	w.status.setStep(ctx, read.StepProve, challenge.Publish, deadline)
	if err := w.checkBeforeProving(ctx, progress); err != nil {
		return nil, err
	}

	state, err := read.ScheduleOf(ctx, w.deps.DB, w.id)
	if err != nil {
		return nil, err
	}
	due := w.cfg.Schedules.Window(&w.cfg.Network, &state, challenge.Publish).Closes // the next round starts then
	proof, err := w.provePost(ctx, wire.Hash32(*challenge.Ref), due, deadline)
	if err != nil {
		return nil, err
	}
	if err := w.checkDataMatches(ctx, progress, &proof.Info); err != nil {
		return nil, err
	}

	coinbase, err := w.currentCoinbase(ctx)
	if err != nil {
		return nil, err
	}
	result := &nipost{
		Post:          proof.Post,
		LabelsPerUnit: proof.Info.LabelsPerUnit,
		Units:         proof.Info.Units,
		VRFNonce:      *proof.Info.Nonce,
		Coinbase:      coinbase,
	}
	if err := w.store.saveNIPost(ctx, result); err != nil {
		return nil, err
	}
	return result, nil
}

// checkBeforeProving fails if hours of proving would be wasted, for lack of a coinbase or on the wrong data.
func (w *worker) checkBeforeProving(ctx context.Context, progress *progress) error {
	if w.cfg.CheckCoinbase {
		coinbase, err := w.currentCoinbase(ctx)
		if err != nil {
			return err
		}
		if coinbase == (wire.Address{}) {
			return errNoCoinbase
		}
	}
	info, hasData, err := w.deps.PostProvider.Info(ctx, w.id)
	if err != nil {
		return err
	}
	if !hasData || info.Claimed {
		return nil // nothing reliable is known about the data, so it is checked after the proof
	}
	return w.checkDataMatches(ctx, progress, &info)
}

// checkDataMatches fails if the challenge's ATX cannot be built on the data, which an operator may have replaced. For a
// first ATX the data must match the initial PoST proof. For later ATXs it must have the published commitment.
func (w *worker) checkDataMatches(ctx context.Context, progress *progress, data *PostInfo) error {
	challenge := progress.challenge
	if challenge.Initial == nil {
		return w.store.checkCommitment(ctx, data.Commitment)
	}
	verified := progress.initialPost
	unchanged := verified != nil && data.Commitment == verified.Commitment && data.Units == verified.Units
	if unchanged {
		return nil
	}
	if err := w.verifyInitialPost(ctx, challenge.Initial, data.Commitment, data.Units); err != nil {
		return err
	}
	if data.Commitment != *challenge.Commitment {
		return errInvalidInitialPost
	}
	return nil
}

// provePost requests a PoST proof, validates it, and emits events for its start and its end. due only orders the proofs
// of a disk. The deadline is that of ctx by the protocol's clock, or zero.
func (w *worker) provePost(ctx context.Context, challenge wire.Hash32, due, deadline time.Time) (PostProof, error) {
	w.status.emit(ctx, challenge.String(), &events.PostStart{Node: w.id, Challenge: challenge})
	began := w.now()
	proof, err := w.deps.PostProvider.Prove(ctx, w.id, challenge, due, deadline)
	if err == nil {
		w.metrics.post.Set(float64(w.now().Sub(began)))
		err = w.validateProof(ctx, challenge, &proof)
	}
	if ctx.Err() != nil {
		return proof, context.Cause(ctx)
	}
	if err != nil {
		uniqueKey := fmt.Sprintf("%s/%d", challenge.String(), w.now().UnixNano()) // each failure is a new event
		w.status.emit(ctx, uniqueKey, &events.PostComplete{Node: w.id, Challenge: challenge, Failed: true})
		return proof, fmt.Errorf("prove PoST data: %w", err)
	}
	w.status.emit(ctx, challenge.String(), &events.PostComplete{Node: w.id, Challenge: challenge})
	return proof, nil
}

// validateProof returns errUnusableProof if the network would reject the proof, or the VRF nonce of its data.
func (w *worker) validateProof(ctx context.Context, challenge wire.Hash32, proof *PostProof) error {
	data := &proof.Info
	made := post.Proof{Indices: proof.Post.Indices, Pow: proof.Post.Pow}
	switch {
	case data.Node != w.id:
		return fmt.Errorf("%w: it is for identity %v", errUnusableProof, data.Node)
	case data.Nonce == nil:
		return fmt.Errorf("%w: the data has no VRF nonce", errUnusableProof)
	case data.LabelsPerUnit != w.cfg.Network.Post.LabelsPerUnit:
		return fmt.Errorf("%w: the data has %d labels per unit", errUnusableProof, data.LabelsPerUnit)
	case made.IsWeak(w.cfg.Network.Post.K2, data.Units, data.LabelsPerUnit):
		return fmt.Errorf("%w: %s", errUnusableProof, post.Weakness)
	}
	validNonce, err := w.deps.PostVerifier.Nonces([]post.NonceClaim{{
		NodeID:        w.id,
		CommitmentATX: data.Commitment,
		NumUnits:      data.Units,
		LabelsPerUnit: data.LabelsPerUnit,
		Nonce:         *data.Nonce,
	}})
	if err != nil {
		return err
	}
	if !validNonce[0] {
		return fmt.Errorf("%w: the VRF nonce is not valid", errUnusableProof)
	}
	valid, err := w.isValidPost(ctx, &proof.Post, post.Statement{
		NodeID: w.id, CommitmentATX: data.Commitment, Challenge: challenge, NumUnits: data.Units,
	})
	if err != nil {
		return err
	}
	if !valid {
		return fmt.Errorf("%w: it is not valid", errUnusableProof)
	}
	return nil
}

// isValidPost verifies all indices of a PoST proof.
func (w *worker) isValidPost(ctx context.Context, proof *wire.PostV1, claim post.Statement) (bool, error) {
	checks := []atx.PostCheck{{Statement: claim, Post: proof, All: true}}
	findings, errs := w.deps.PostVerifier.Posts(ctx, verifying.Local, checks)
	return findings[0].Valid, errs[0]
}
