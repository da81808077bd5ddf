package vm

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ParamsOf returns the parameters of a network.
func ParamsOf(p *network.Params) Params {
	return Params{
		BlockGasLimit:         p.BlockGasLimit,
		FirstEffectiveGenesis: p.FirstEffectiveGenesis(),
		EffectiveGenesis:      p.EffectiveGenesis(),
		HRP:                   p.HRP,
	}
}

// GenesisAccounts returns the accounts at genesis, in the order of the configuration.
// They have no template, belong to layer 0 and have no state root (spec 07 §10.2). It
// fails for an address of another network.
func GenesisAccounts(p *network.Params) ([]wire.Account, error) {
	out := make([]wire.Account, len(p.Genesis.Accounts))
	for i, configured := range p.Genesis.Accounts {
		a, err := address.Parse(p.HRP, configured.Address)
		if err != nil {
			return nil, fmt.Errorf("genesis account %q: %w", configured.Address, err)
		}
		out[i] = wire.Account{Address: a, Balance: configured.Balance}
	}
	return out, nil
}
