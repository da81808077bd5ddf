package vm

import (
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params are the network parameters for execution (spec 07 §12).
type Params struct {
	// BlockGasLimit is the gas that one layer may consume.
	BlockGasLimit uint64
	// FirstEffectiveGenesis is the layer from which the subsidy is counted. A
	// checkpoint does not change it.
	FirstEffectiveGenesis wire.LayerID
	// EffectiveGenesis is the first layer that may be applied. A checkpoint changes it.
	EffectiveGenesis wire.LayerID
	// HRP is the human readable part of addresses in failure messages.
	HRP string
}

// Machine parses and applies transactions of one network. It is immutable and
// safe for concurrent use.
type Machine struct {
	params   Params
	verifier signing.Verifier
	schedule *rewards.Schedule
}

// New returns the machine of a network. The verifier's prefix must be the network's
// genesis id.
func New(params Params, verifier signing.Verifier) *Machine {
	return &Machine{params: params, verifier: verifier, schedule: rewards.NewSchedule()}
}

// BlockGasLimit returns the most gas that the transactions of a block may use together.
func (m *Machine) BlockGasLimit() uint64 { return m.params.BlockGasLimit }

// AccountReader returns the latest version of accounts. For an unknown address, it
// returns an account with only the address set (spec 07 §3.1). The caller must not
// change the data of Template and State.
type AccountReader interface {
	Account(wire.Address) (wire.Account, error)
}
