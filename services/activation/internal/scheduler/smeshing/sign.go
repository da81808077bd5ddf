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
	case guard.Inactive, guard.Early:
		return wire.EdSignature{}, fmt.Errorf("%w: %s", errInactive, v.Reason)
	default:
		return wire.EdSignature{}, fmt.Errorf("%w: %v: %s", errPermanent, r.Slot(), v.Reason)
	}
}

// signATX adds the signature. The backup has the ATX before, because the guard's journal may record a signature that
// neither the database nor this process gets.
func (w *worker) signATX(ctx context.Context, a *localATX) error {
	m, err := atx.Decode(a.Blob, w.cfg.Network.ATXVersions)
	if err == nil {
		err = w.backup.saveATX(a)
	}
	if err != nil {
		return err
	}
	if m.V1 != nil {
		m.V1.Signature, err = w.sign(ctx, signing.SignATXv1{ATX: m.V1})
		a.Blob = codec.MustEncode(m.V1)
	} else {
		m.V2.Signature, err = w.sign(ctx, signing.SignATXv2{ATX: m.V2})
		a.Blob = codec.MustEncode(m.V2)
	}
	if err == nil {
		err = w.step("after signature")
	}
	if err != nil {
		return err
	}
	return w.backup.saveATX(a) // release 0.1.0 expects the signature there
}
