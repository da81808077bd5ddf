package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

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

// Certificates collects the signatures of certifiers, and stores the outputs of hare with their certificates.
type Certificates struct {
	engine *Engine
	// committee is the number of seats. It is the size of hare's committee, unless the network sets another.
	committee int

	// mu guards the certifier, and the rows of outputs and certificates.
	mu        sync.Mutex
	certifier *block.Certifier
}

func newCertificates(e *Engine) *Certificates {
	c := &Certificates{engine: e}
	p := &e.params
	c.committee = cmp.Or(int(p.Certificate.CommitteeSize), int(p.Hare3.Committee))
	c.certifier = block.NewCertifier(block.CertifierParams{ // spec 06 §2
		EffectiveGenesis: c.engine.genesis, Threshold: c.committee/2 + 1,
		LayerBuffer: p.Tortoise.Zdist, LayersToKeep: 2 * p.Tortoise.Zdist, Strict: e.strict,
	}, certifyValidator{c})
	return c
}

// Certify validates a certify message, from gossip or local (spec 06 §11.3). A repeat
// counts again: gossip filters repeats.
func (c *Certificates) Certify(ctx context.Context, raw []byte) (validation.Result, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	action, save, err := c.certifier.OnMessage(raw, c.engine.currentLayer(), c.outputRows(ctx))
	var rule *block.RuleError
	if err != nil && !errors.As(err, &rule) {
		return validation.Result{}, err
	}
	if save != nil {
		if err := c.save(ctx, save); err != nil {
			return validation.Result{}, err
		}
	}
	if err == nil && action == validation.Ignore {
		return validation.Result{Action: action, Rule: "not_eligible"}, nil
	}
	return validation.Of(action, err)
}

// register gives the output of local hare to the certifier. The collected messages may
// complete a certificate.
func (c *Certificates) register(ctx context.Context, layer wire.LayerID, id wire.BlockID) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	save, err := c.certifier.Register(layer, id, c.outputRows(ctx))
	if save == nil {
		return err
	}
	return errors.Join(err, c.save(ctx, save))
}

// Uncertified is an output of hare that has no certificate yet.
type Uncertified struct {
	Layer wire.LayerID
	Block wire.BlockID
}

// Uncertified returns this node's outputs of the last layers that have no certificate, as
// long as certify messages for them are accepted. It registers them again, since the
// messages that were collected before a restart are lost.
func (c *Certificates) Uncertified(ctx context.Context) (out []Uncertified, err error) {
	current := c.engine.currentLayer()
	zdist := wire.LayerID(c.engine.params.Tortoise.Zdist)
	first := max(c.engine.genesis+1, current-min(current, zdist))
	for layer := first; layer <= current; layer++ {
		rows, err := c.engine.deps.DB.Certificates(ctx, layer)
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			if !r.Valid || r.Certificate != nil {
				continue
			}
			if err := c.register(ctx, layer, r.Block); err != nil {
				return nil, err
			}
			out = append(out, Uncertified{layer, r.Block})
		}
	}
	return out, nil
}

// OnLayer drops certify messages of old layers.
func (c *Certificates) OnLayer(layer wire.LayerID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.certifier.OnLayer(layer)
}

// Seat is an identity's seat among a layer's certifiers (spec 06 §11.1).
func (c *Certificates) Seat(layer wire.LayerID, node wire.NodeID, proof wire.VrfSignature) eligibility.Seat {
	return eligibility.Seat{
		Layer: layer, Round: block.Round, Committee: c.committee, Node: node, Proof: proof,
	}
}

// adoptOutput adopts hare's output of a layer (spec 06 §12.4), and publishes the events.
func (c *Certificates) adoptOutput(
	ctx context.Context, layer wire.LayerID, id wire.BlockID, published ...events.Body,
) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	rows, err := c.engine.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return err
	}
	insert, changed := block.LocalOutput(rows, id)
	if err := c.storeOutput(ctx, layer, insert, published); err != nil {
		return err
	}
	if changed {
		c.engine.onHareOutput(layer, id)
	}
	return nil
}

// storeOutput stores the row of an output, which may be nil, in one transaction with the events.
func (c *Certificates) storeOutput(
	ctx context.Context, layer wire.LayerID, row *block.Row, published []events.Body,
) error {
	if row == nil && len(published) == 0 {
		return nil
	}
	return c.engine.deps.DB.Write(ctx, func(tx db.Queries) error {
		if row != nil {
			if err := tx.InsertOutput(ctx, layer, row); err != nil {
				return err
			}
		}
		return c.engine.emitTx(ctx, tx, published...)
	})
}

// adoptFetched validates, stores and adopts a certificate (spec 06 §11.4, §11.5, §11.7). The
// node votes for its block unless local hare had another output.
func (c *Certificates) adoptFetched(ctx context.Context, layer wire.LayerID, blob []byte) (validation.Result, error) {
	certificate := new(wire.Certificate)
	if err := codec.Decode(blob, certificate); err != nil {
		return validation.Result{Action: validation.Reject, Rule: "malformed", Detail: err.Error()}, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	save, err := c.certifier.OnCertificate(layer, certificate, c.outputRows(ctx))
	var rule *block.RuleError
	if err != nil && !errors.As(err, &rule) {
		return validation.Result{}, err
	}
	if save == nil {
		return c.refuse(layer, rule)
	}
	if err := c.save(ctx, save); err != nil {
		return validation.Result{}, err
	}
	if !save.Multiple() && len(save.Invalid) == 0 {
		c.engine.onCertified(layer, certificate.BlockID)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// refuse returns the result for a certificate that breaks a rule. It counts against the peer only if this node knows
// the layer's committee.
func (c *Certificates) refuse(layer wire.LayerID, rule *block.RuleError) (validation.Result, error) {
	err := c.engine.Oracle.Known(layer)
	switch {
	case errors.As(err, new(*unreadError)):
		return validation.Result{}, err
	case err != nil:
		//nolint:nilerr // nodes drop the active sets of old epochs, so an unknown committee is no failure
		return validation.Result{Action: validation.Ignore, Rule: "committee_unknown", Detail: err.Error()}, nil
	}
	return validation.Result{Action: validation.Reject, Rule: string(rule.Rule), Detail: rule.Detail}, nil
}

// outputRows reads a layer's rows for the certifier.
func (c *Certificates) outputRows(ctx context.Context) block.Rows {
	return func(l wire.LayerID) ([]block.Row, error) { return c.engine.deps.DB.Certificates(ctx, l) }
}

// save stores what the certifier decided; a layer with several
// certificates is empty.
func (c *Certificates) save(ctx context.Context, save *block.Save) error {
	err := c.engine.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.SaveCertificate(ctx, save) })
	if err != nil {
		c.certifier.Unsaved(save)
		return err
	}
	if save.Multiple() {
		c.engine.onHareOutput(save.Layer, wire.BlockID{})
	}
	return nil
}

// certifyValidator validates certify messages (block.Validator).
type certifyValidator struct{ *Certificates }

// BeaconKnown implements block.Validator.
func (v certifyValidator) BeaconKnown(layer wire.LayerID) bool {
	_, ok := v.engine.Beacons.Beacon(v.engine.params.Epoch(layer))
	return ok
}

// Signed implements block.Validator.
func (v certifyValidator) Signed(m *wire.CertifyMessage) bool {
	return v.engine.deps.Verifier.Verify(signing.Hare, m.SmesherID, m.SignedBytes(), m.Signature)
}

// Eligible implements block.Validator.
func (v certifyValidator) Eligible(m *wire.CertifyMessage) (bool, error) {
	ok, err := v.engine.Oracle.Validate(v.Seat(m.LayerID, m.SmesherID, m.Proof), m.EligibilityCnt)
	if errors.As(err, new(*unreadError)) {
		return false, fmt.Errorf("committee of layer %d: %w", m.LayerID, err)
	}
	if err != nil {
		v.engine.deps.Log.Debug("validating certify message failed", telemetry.KeyLayer, m.LayerID,
			telemetry.KeyErr, err)
	}
	return ok && err == nil, nil
}
