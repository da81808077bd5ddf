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
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Certificates collects the signatures of certifiers, and stores the outputs of hare with their certificates.
type Certificates struct {
	*core
	oracle  *Oracle
	beacons *beacons.Service
	// committee is the number of seats: that of hare, unless the network sets another.
	committee int

	// certifying guards the certifier, and the rows of outputs and certificates. Lock it after processing.
	certifying sync.Mutex
	certifier  *block.Certifier
}

func newCertificates(shared *core, oracle *Oracle, beacons *beacons.Service) *Certificates {
	c := &Certificates{core: shared, oracle: oracle, beacons: beacons}
	p := &shared.params
	c.committee = cmp.Or(int(p.Certificate.CommitteeSize), int(p.Hare3.Committee))
	c.certifier = block.NewCertifier(block.CertifierParams{ // spec 06 §2
		EffectiveGenesis: c.genesis, Threshold: c.committee/2 + 1,
		LayerBuffer: p.Tortoise.Zdist, LayersToKeep: 2 * p.Tortoise.Zdist,
	}, certifyValidator{c})
	return c
}

// Certify validates a certify message, from gossip or local (spec 06 §11.3). A repeat
// counts again: gossip filters repeats.
func (c *Certificates) Certify(ctx context.Context, raw []byte) (validation.Result, error) {
	c.certifying.Lock()
	defer c.certifying.Unlock()
	action, save, err := c.certifier.OnMessage(raw, c.current(), c.outputRows(ctx))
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
	c.certifying.Lock()
	defer c.certifying.Unlock()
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
	current := c.current()
	for layer := max(c.genesis+1,
		current-min(current, wire.LayerID(c.params.Tortoise.Zdist))); layer <= current; layer++ {
		rows, err := c.deps.DB.Certificates(ctx, layer)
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
	c.certifying.Lock()
	defer c.certifying.Unlock()
	c.certifier.OnLayer(layer)
}

// Seat is an identity's seat among a layer's certifiers (spec 06 §11.1).
func (c *Certificates) Seat(layer wire.LayerID, node wire.NodeID, proof wire.VrfSignature) eligibility.Seat {
	return eligibility.Seat{
		Layer: layer, Round: block.Round, Committee: c.committee, Node: node, Proof: proof,
	}
}

// output adopts hare's output of a layer (spec 06 §12.4), and publishes the events.
func (c *Certificates) output(
	ctx context.Context, layer wire.LayerID, id wire.BlockID, published ...events.Body,
) error {
	c.certifying.Lock()
	defer c.certifying.Unlock()
	rows, err := c.deps.DB.Certificates(ctx, layer)
	if err != nil {
		return err
	}
	insert, changed := block.LocalOutput(rows, id)
	if insert != nil || len(published) > 0 {
		err := c.deps.DB.Write(ctx, func(tx db.Queries) error {
			if insert != nil {
				if err := tx.InsertOutput(ctx, layer, insert); err != nil {
					return err
				}
			}
			return c.emitTx(ctx, tx, published...)
		})
		if err != nil {
			return err
		}
	}
	if changed {
		c.onHareOutput(layer, id)
	}
	return nil
}

// certified validates, stores and adopts a certificate (spec 06 §11.4, §11.5, §11.7). The
// node votes for its block unless local hare had another output.
func (c *Certificates) certified(ctx context.Context, layer wire.LayerID, blob []byte) (validation.Result, error) {
	certificate := new(wire.Certificate)
	if err := codec.Decode(blob, certificate); err != nil {
		return validation.Result{Action: validation.Reject, Rule: "malformed", Detail: err.Error()}, nil
	}
	c.certifying.Lock()
	defer c.certifying.Unlock()
	save, err := c.certifier.OnCertificate(layer, certificate, c.outputRows(ctx))
	var rule *block.RuleError
	if err != nil && !errors.As(err, &rule) {
		return validation.Result{}, err
	}
	if save == nil {
		if err := c.oracle.Known(layer); errors.As(err, new(*unreadError)) {
			return validation.Result{}, err
		} else if err != nil {
			// Nodes drop active sets of old epochs: without one, the committee is not known.
			return validation.Result{Action: validation.Ignore, Rule: "committee_unknown", Detail: err.Error()}, nil
		}
		return validation.Result{Action: validation.Reject, Rule: string(rule.Rule), Detail: rule.Detail}, nil
	}
	if err := c.save(ctx, save); err != nil {
		return validation.Result{}, err
	}
	if !save.Multiple() && len(save.Invalid) == 0 {
		c.onCertified(layer, certificate.BlockID)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// outputRows reads a layer's rows for the certifier.
func (c *Certificates) outputRows(ctx context.Context) block.Rows {
	return func(l wire.LayerID) ([]block.Row, error) { return c.deps.DB.Certificates(ctx, l) }
}

// save stores what the certifier decided; a layer with several
// certificates is empty.
func (c *Certificates) save(ctx context.Context, save *block.Save) error {
	err := c.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.SaveCertificate(ctx, save) })
	if err != nil {
		c.certifier.Unsaved(save)
		return err
	}
	if save.Multiple() {
		c.onHareOutput(save.Layer, wire.BlockID{})
	}
	return nil
}

// certifyValidator validates certify messages (block.Validator).
type certifyValidator struct{ *Certificates }

// BeaconKnown implements block.Validator.
func (v certifyValidator) BeaconKnown(layer wire.LayerID) bool {
	_, ok := v.beacons.Beacon(v.params.Epoch(layer))
	return ok
}

// Signed implements block.Validator.
func (v certifyValidator) Signed(m *wire.CertifyMessage) bool {
	return v.deps.Verifier.Verify(signing.Hare, m.SmesherID, m.SignedBytes(), m.Signature)
}

// Eligible implements block.Validator.
func (v certifyValidator) Eligible(m *wire.CertifyMessage) (bool, error) {
	ok, err := v.oracle.Validate(v.Seat(m.LayerID, m.SmesherID, m.Proof), m.EligibilityCnt)
	if errors.As(err, new(*unreadError)) {
		return false, fmt.Errorf("committee of layer %d: %w", m.LayerID, err)
	}
	if err != nil {
		v.deps.Log.Debug("validating certify message failed", telemetry.KeyLayer, m.LayerID,
			telemetry.KeyErr, err)
	}
	return ok && err == nil, nil
}
