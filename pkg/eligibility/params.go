package eligibility

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params are a network's parameters for the oracle.
type Params struct {
	LayersPerEpoch uint32
	// Confidence is the number of layers at the start of an epoch that use the active
	// set of the epoch before.
	Confidence uint32
	// EffectiveGenesis is the last layer that has no consensus.
	EffectiveGenesis wire.LayerID
	Strict           strict.Rules
	// Clock is needed only for the strict rules.
	Clock layerclock.Clock
}

// ErrConfidence means that Confidence is not less than LayersPerEpoch.
var ErrConfidence = errors.New("eligibility confidence is not below the layers of an epoch")

// Validate returns ErrConfidence for invalid parameters (spec 05 §1.1).
func (p Params) Validate() error {
	if p.LayersPerEpoch == 0 || p.Confidence >= p.LayersPerEpoch {
		return fmt.Errorf("%w: %d of %d", ErrConfidence, p.Confidence, p.LayersPerEpoch)
	}
	return nil
}

// TargetEpoch returns the epoch whose active set applies in a layer. It fails with
// ErrEmptyActiveSet for genesis layers (spec 05 §2.2).
func (p Params) TargetEpoch(layer wire.LayerID) (wire.EpochID, error) {
	if layer <= p.EffectiveGenesis {
		return 0, ErrEmptyActiveSet
	}
	epoch := layer.Epoch(p.LayersPerEpoch)
	first := (p.EffectiveGenesis + 1).Epoch(p.LayersPerEpoch)
	if epoch > first && layer.Ordinal(p.LayersPerEpoch) < p.Confidence {
		return epoch - 1, nil
	}
	return epoch, nil
}
