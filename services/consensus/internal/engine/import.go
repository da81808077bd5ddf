package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// ImportLayer adopts what is known about a layer: hare's output or a certificate, and the
// weak coin. A layer that has not started is an error.
func (e *Engine) ImportLayer(ctx context.Context, data contract.LayerData) (validation.Result, error) {
	if err := e.checkStarted(data.Layer); err != nil {
		return validation.Result{}, err
	}
	e.processing.Lock()
	defer e.processing.Unlock()
	if err := e.Follow(ctx); err != nil {
		return validation.Result{}, err
	}
	if data.Coin != nil {
		if err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
			return tx.SetCoin(ctx, data.Layer, *data.Coin)
		}); err != nil {
			return validation.Result{}, err
		}
		e.mu.Lock()
		e.tortoise.OnWeakCoin(data.Layer, *data.Coin)
		e.mu.Unlock()
	}
	switch {
	case data.Certificate != nil:
		return e.certified(ctx, data.Layer, data.Certificate)
	case data.Output != nil:
		return validation.Result{Action: validation.Accept}, e.output(ctx, data.Layer, *data.Output)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// output adopts hare's output of a layer (spec 06 §12.4), and publishes the events.
func (e *Engine) output(ctx context.Context, layer wire.LayerID, id wire.BlockID, published ...events.Body) error {
	e.certifying.Lock()
	defer e.certifying.Unlock()
	rows, err := e.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return err
	}
	insert, changed := block.LocalOutput(rows, id)
	if insert != nil || len(published) > 0 {
		err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
			if insert != nil {
				if err := tx.InsertOutput(ctx, layer, insert); err != nil {
					return err
				}
			}
			return e.emitTx(ctx, tx, published...)
		})
		if err != nil {
			return err
		}
	}
	if changed {
		e.onHareOutput(layer, id)
	}
	return nil
}

// onHareOutput registers an output with the tortoise. The last one counts; a repeat
// changes nothing.
func (e *Engine) onHareOutput(layer wire.LayerID, id wire.BlockID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.awaited, layer)
	e.tortoise.OnHareOutput(layer, id)
}

// onCertified is onHareOutput for a fetched certificate. It waits for the block, which the tortoise
// would otherwise vote against (spec 06 §9.6, §11.7).
func (e *Engine) onCertified(layer wire.LayerID, id wire.BlockID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.awaited[layer] = id
	e.adoptAwaited(layer)
}

// adoptAwaited registers a layer's certified output if its block is stored. The lock is held.
func (e *Engine) adoptAwaited(layer wire.LayerID) {
	if id, ok := e.awaited[layer]; ok && (wire.IsZero(id) || e.tortoise.HasBlock(layer, id)) {
		delete(e.awaited, layer)
		e.tortoise.OnHareOutput(layer, id)
	}
}

// certified validates, stores and adopts a certificate (spec 06 §11.4, §11.5, §11.7). The
// node votes for its block unless local hare had another output.
func (e *Engine) certified(ctx context.Context, layer wire.LayerID, blob []byte) (validation.Result, error) {
	certificate := new(wire.Certificate)
	if err := codec.Decode(blob, certificate); err != nil {
		return validation.Result{Action: validation.Reject, Rule: "malformed", Detail: err.Error()}, nil
	}
	e.certifying.Lock()
	defer e.certifying.Unlock()
	save, err := e.certifier.OnCertificate(layer, certificate, e.outputRows(ctx))
	var rule *block.RuleError
	if err != nil && !errors.As(err, &rule) {
		return validation.Result{}, err
	}
	if save == nil {
		if err := e.oracle.Known(layer); errors.As(err, new(*unreadError)) {
			return validation.Result{}, err
		} else if err != nil {
			// Nodes drop active sets of old epochs: without one, the committee is not known.
			return validation.Result{Action: validation.Ignore, Rule: "committee_unknown", Detail: err.Error()}, nil
		}
		return validation.Result{Action: validation.Reject, Rule: string(rule.Rule), Detail: rule.Detail}, nil
	}
	if err := e.saveCertificate(ctx, save); err != nil {
		return validation.Result{}, err
	}
	if !save.Multiple() && len(save.Invalid) == 0 {
		e.onCertified(layer, certificate.BlockID)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// outputRows reads a layer's rows for the certifier.
func (e *Engine) outputRows(ctx context.Context) block.Rows {
	return func(l wire.LayerID) ([]block.Row, error) { return e.deps.DB.Certificates(ctx, l) }
}

// saveCertificate stores what the certifier decided; a layer with several
// certificates is empty.
func (e *Engine) saveCertificate(ctx context.Context, save *block.Save) error {
	err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.SaveCertificate(ctx, save) })
	if err != nil {
		e.certifier.Unsaved(save)
		return err
	}
	if save.Multiple() {
		e.onHareOutput(save.Layer, wire.BlockID{})
	}
	return nil
}

// certifyValidator validates certify messages (block.Validator).
type certifyValidator struct{ engine *Engine }

// BeaconKnown implements block.Validator.
func (v certifyValidator) BeaconKnown(layer wire.LayerID) bool {
	_, ok := v.engine.beacons.Beacon(v.engine.params.Epoch(layer))
	return ok
}

// Signed implements block.Validator.
func (v certifyValidator) Signed(m *wire.CertifyMessage) bool {
	return v.engine.deps.Verifier.Verify(signing.Hare, m.SmesherID, m.SignedBytes(), m.Signature)
}

// Eligible implements block.Validator.
func (v certifyValidator) Eligible(m *wire.CertifyMessage) (bool, error) {
	ok, err := v.engine.oracle.Validate(eligibility.Seat{
		Layer: m.LayerID, Round: block.Round, Committee: v.engine.certifyCommittee(), Node: m.SmesherID, Proof: m.Proof,
	}, m.EligibilityCnt)
	if errors.As(err, new(*unreadError)) {
		return false, fmt.Errorf("committee of layer %d: %w", m.LayerID, err)
	}
	if err != nil {
		v.engine.deps.Log.Debug("validating certify message failed", telemetry.KeyLayer, m.LayerID,
			telemetry.KeyErr, err)
	}
	return ok && err == nil, nil
}
