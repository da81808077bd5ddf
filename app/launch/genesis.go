package launch

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxFunds leaves room for all coins that are ever issued (spec 07 §7.4), so that no balance overflows. go-spacemesh
// stores balances as signed numbers.
const maxFunds = math.MaxInt64 - 2_400_000_000*rewards.SMH

// ownerFunds pay the fees of a vault's owner, which cannot drain the vault without them.
const ownerFunds = rewards.SMH

// Vault holds coins that vest from one layer to another. Its owner is a vesting account (spec 07 §4.4).
type Vault struct {
	// Keys are the keys of the owner, of which Required must sign.
	Keys       []wire.NodeID
	Required   uint8
	Amount     uint64
	Start, End wire.LayerID
}

// spawnedVault has the arguments that spawn a vault and its owner. Without them the coins cannot be spent.
type spawnedVault struct {
	Address  string   `json:"address"`
	Owner    string   `json:"owner"`
	Required uint8    `json:"required"`
	Keys     []string `json:"keys"`
	Total    uint64   `json:"total,string"`
	Initial  uint64   `json:"initial,string"`
	Start    uint32   `json:"start"`
	End      uint32   `json:"end"`
}

func (v *Vault) spawn(hrp string) (spawnedVault, error) {
	switch n := len(v.Keys); {
	case n == 0 || n > vm.MaxKeys:
		return spawnedVault{}, fmt.Errorf("%d keys, expected 1 to %d", n, vm.MaxKeys)
	case v.Required == 0 || int(v.Required) > n:
		return spawnedVault{}, fmt.Errorf("%d signatures are required, expected 1 to %d", v.Required, n)
	case v.End < v.Start:
		return spawnedVault{}, fmt.Errorf("it ends in layer %d, before its start in layer %d", v.End, v.Start)
	case v.Amount == 0:
		return spawnedVault{}, errors.New("the amount is missing")
	}
	owner := vm.Principal(vm.Vesting, &vm.MultisigArgs{Required: v.Required, Keys: v.Keys})
	// A quarter has no effect, but the tools for mainnet's vaults assume it (spec 07 §10.3).
	args := vm.VaultArgs{Owner: owner, Total: v.Amount, Initial: v.Amount / 4, Start: v.Start, End: v.End}
	out := spawnedVault{
		Address: address.Text(hrp, vm.Principal(vm.Vault, &args)), Owner: address.Text(hrp, owner),
		Required: v.Required, Total: args.Total, Initial: args.Initial, Start: uint32(v.Start), End: uint32(v.End),
	}
	for _, key := range v.Keys {
		out.Keys = append(out.Keys, fmt.Sprintf("%x", key[:]))
	}
	return out, nil
}

// prepareNew completes the settings of a new network.
func (n *Network) prepareNew(o *Options) error {
	if n.cfg.Recovery.URI != "" {
		return errors.New("the settings specify a checkpoint; to restart a network, use --from-checkpoint FILE")
	}
	genesis := &n.cfg.Genesis
	now := o.Now()
	if o.Start != (When{}) || !n.cfg.IsSet("genesis.genesis-time") {
		genesis.Time = o.Start.from(now)
	}
	genesis.ExtraData = o.Name
	if !genesis.Time.After(now) {
		return config.Problems{{Path: "genesis.genesis-time", Text: fmt.Sprintf(
			"%s is in the past; to restart a network that has stopped, use --from-checkpoint FILE",
			genesis.Time.Format(time.RFC3339))}}
	}
	genesis.Time = genesis.Time.Truncate(time.Second)
	timing, err := o.Timing()
	if err != nil {
		return err
	}
	n.cfg.Main.LayersPerEpoch = timing.Layers
	n.cfg.Poet.CycleGap = timing.Gap
	if hadVersion2 := n.useVersion1(); hadVersion2 {
		return config.Problems{{Path: "main.atx-versions", Text: "Smeshery implements only a draft of version 2, " +
			"which go-spacemesh v1.8 rejects; remove the setting"}}
	}
	if err := n.fund(o); err != nil {
		return err
	}
	return derive(n.cfg, o.GoSpacemesh)
}

var prefix = regexp.MustCompile(`^[a-z]{1,20}$`)

// fund replaces the accounts of the preset.
func (n *Network) fund(o *Options) error {
	hrp := n.cfg.Main.NetworkHRP
	accounts := slices.Clone(o.Accounts)
	if !prefix.MatchString(hrp) {
		return fmt.Errorf("--hrp: %q, expected up to 20 lower-case letters, such as sm", hrp)
	}
	if n.cfg.IsSet("genesis.accounts") {
		accounts = append(accounts, n.cfg.Genesis.Accounts.Sorted()...)
	}
	for i := range o.Vaults {
		v, err := o.Vaults[i].spawn(hrp)
		if err != nil {
			return fmt.Errorf("--vault number %d: %w", i+1, err)
		}
		n.vaults = append(n.vaults, v)
		accounts = append(accounts, network.GenesisAccount{
			Address: v.Address, Balance: v.Total,
		})
		isOwner := func(a network.GenesisAccount) bool { return strings.EqualFold(a.Address, v.Owner) }
		if !slices.ContainsFunc(accounts, isOwner) {
			accounts = append(accounts, network.GenesisAccount{Address: v.Owner, Balance: ownerFunds})
			n.notef("%s owns a vault, and gets %s for its fees.", v.Owner, rewards.Coins(ownerFunds))
		}
	}
	return n.setAccounts(hrp, accounts)
}

// setAccounts validates the accounts, and makes them the accounts of the genesis.
func (n *Network) setAccounts(hrp string, accounts []network.GenesisAccount) error {
	funded := make(config.Accounts)
	left := uint64(maxFunds)
	for _, a := range accounts {
		parsed, err := address.Parse(hrp, a.Address)
		if err != nil {
			return fmt.Errorf("--account %s: %w; addresses on this network begin with %s1", a.Address, err, hrp)
		}
		text := address.Text(hrp, parsed)
		if _, twice := funded[text]; twice {
			return fmt.Errorf("%s is funded twice; add the amounts", text)
		}
		if a.Balance > left {
			return fmt.Errorf("accounts and vaults have more than %s, so that rewards could overflow a balance",
				rewards.Coins(maxFunds))
		}
		funded[text] = a.Balance
		left -= a.Balance
	}
	if len(funded) == 0 { // nodes read an empty list as the list of the preset
		funded[address.Text(hrp, wire.Address{})] = 0
	}
	n.cfg.Genesis.Accounts = funded
	return nil
}
