package engine

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Certify validates a certify message, from gossip or local (spec 06 §11.3). A repeat
// counts again: gossip filters repeats.
func (e *Engine) Certify(ctx context.Context, raw []byte) (validation.Result, error) {
	e.certifying.Lock()
	defer e.certifying.Unlock()
	action, save, err := e.certifier.OnMessage(raw, e.current(), e.outputRows(ctx))
	var rule *block.RuleError
	if err != nil && !errors.As(err, &rule) {
		return validation.Result{}, err
	}
	if save != nil {
		if err := e.saveCertificate(ctx, save); err != nil {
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
func (e *Engine) register(ctx context.Context, layer wire.LayerID, id wire.BlockID) error {
	e.certifying.Lock()
	defer e.certifying.Unlock()
	save, err := e.certifier.Register(layer, id, e.outputRows(ctx))
	if save == nil {
		return err
	}
	return errors.Join(err, e.saveCertificate(ctx, save))
}

// Uncertified is an output of hare that has no certificate yet.
type Uncertified struct {
	Layer wire.LayerID
	Block wire.BlockID
}

// Uncertified returns this node's outputs of the last layers that have no certificate, as
// long as certify messages for them are accepted. It registers them again, since the
// messages that were collected before a restart are lost.
func (e *Engine) Uncertified(ctx context.Context) (out []Uncertified, err error) {
	current := e.current()
	for layer := max(e.genesis+1,
		current-min(current, wire.LayerID(e.params.Tortoise.Zdist))); layer <= current; layer++ {
		rows, err := e.deps.DB.Certificates(ctx, layer)
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			if !r.Valid || r.Certificate != nil {
				continue
			}
			if err := e.register(ctx, layer, r.Block); err != nil {
				return nil, err
			}
			out = append(out, Uncertified{layer, r.Block})
		}
	}
	return out, nil
}

// OnLayer drops certify messages of old layers.
func (e *Engine) OnLayer(layer wire.LayerID) {
	e.certifying.Lock()
	defer e.certifying.Unlock()
	e.certifier.OnLayer(layer)
}

// CertifierSeat is an identity's seat among a layer's certifiers (spec 06 §11.1).
func (e *Engine) CertifierSeat(layer wire.LayerID, node wire.NodeID, proof wire.VrfSignature) eligibility.Seat {
	return eligibility.Seat{
		Layer: layer, Round: block.Round, Committee: e.certifyCommittee(), Node: node, Proof: proof,
	}
}
