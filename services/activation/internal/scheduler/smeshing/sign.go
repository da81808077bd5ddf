package smeshing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// sign requests a signature from the guard, and turns a refusal into one of the errors of an attempt.
func (w *worker) sign(ctx context.Context, request signing.Request) (wire.EdSignature, error) {
	result, err := w.signer.Do(ctx, guard.Item{NodeID: w.id, Request: request})
	if err != nil {
		return wire.EdSignature{}, err
	}
	switch result.Outcome {
	case guard.Signed:
		return result.Signature, nil
	case guard.NotHeld:
		return wire.EdSignature{}, fmt.Errorf("%w: %s", errLeaseLost, result.Reason)
	case guard.Inactive, guard.Early:
		return wire.EdSignature{}, fmt.Errorf("%w: %s", errSigningInactive, result.Reason)
	default: // the guard will never sign this message
		return wire.EdSignature{}, fmt.Errorf("%w: %v: %s", errPermanent, request.Slot(), result.Reason)
	}
}

// signATX adds the signature to the ATX's Blob. It backs up the ATX first: after a crash, the guard's journal may have
// recorded a signature that never reached the database, and the identity can then continue only with this very ATX.
func (w *worker) signATX(ctx context.Context, local *localATX) error {
	decoded, err := atx.Decode(local.Blob, w.cfg.Network.ATXVersions)
	if err != nil {
		return err
	}
	if err := w.backup.saveATX(local); err != nil {
		return err
	}
	if decoded.V1 != nil {
		decoded.V1.Signature, err = w.sign(ctx, signing.SignATXv1{ATX: decoded.V1})
		local.Blob = codec.MustEncode(decoded.V1)
	} else {
		decoded.V2.Signature, err = w.sign(ctx, signing.SignATXv2{ATX: decoded.V2})
		local.Blob = codec.MustEncode(decoded.V2)
	}
	if err != nil {
		return err
	}
	return w.failpoint("after signature")
}

// signChallenge returns the signature that PoETs require for a registration.
func (w *worker) signChallenge(ctx context.Context, hash wire.Hash32) (signature wire.EdSignature, err error) {
	err = w.retryIfHung(ctx, "signature", func(ctx context.Context) (err error) {
		endUrgentWork := w.urgentWork.Begin()
		defer endUrgentWork()
		signature, err = w.sign(ctx, signing.SignPoet{Challenge: hash})
		return err
	})
	return signature, err
}
