package coins

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of a drain.
var (
	ErrVault      = errors.New("the vault's address does not match its parameters on this network")
	ErrPending    = errors.New("the vault's owner has a pending transaction; wait until it is executed")
	ErrSignatures = errors.New(
		"the signatures are for a different recipient, amount or gas price, or have already been used")
)

// Vault is an entry of a network's vaults.json.
type Vault struct {
	Address        string
	Required       uint8
	Keys           []string
	Total, Initial uint64 `json:",string"`
	Start, End     wire.LayerID
}

// arguments returns those that spawn the owner and the vault.
func (v *Vault) arguments(hrp string) (*vm.MultisigArgs, *vm.VaultArgs, error) {
	owner := &vm.MultisigArgs{Required: v.Required}
	for _, text := range v.Keys {
		key, err := hex.DecodeString(text)
		malformed := err != nil || len(key) != len(wire.NodeID{})
		if malformed || len(v.Keys) > vm.MaxKeys {
			return nil, nil, ErrVault
		}
		owner.Keys = append(owner.Keys, wire.NodeID(key))
	}
	vault := &vm.VaultArgs{
		Owner: vm.Principal(vm.Vesting, owner), Total: v.Total, Initial: v.Initial, Start: v.Start, End: v.End,
	}
	if address.Text(hrp, vm.Principal(vm.Vault, vault)) != v.Address {
		return nil, nil, ErrVault
	}
	return owner, vault, nil
}

// Drain has the transactions that take coins from a vault: the spawns that are missing, and then the drain itself.
// Each signer builds them from the same arguments, so only signatures are exchanged, and no one signs blindly.
type Drain struct {
	Steps []Step
	// Cost has the fees of all steps. The vault pays the amount, and its owner pays the fees.
	Cost

	client *Client
	owner  *vm.MultisigArgs
}

// Step is one transaction of a Drain.
type Step struct {
	Name string

	unsigned []byte
	fee      uint64
	// signatures has them by the index of their key.
	signatures map[int]wire.EdSignature
}

// PlanDrain returns the unsigned transactions for a payment from a vault.
func (c *Client) PlanDrain(ctx context.Context, v *Vault, payment vm.SpendArgs, gasPrice uint64) (*Drain, error) {
	ownerArgs, vaultArgs, err := v.arguments(c.HRP)
	if err != nil {
		return nil, err
	}
	owner, err := c.Account(ctx, vaultArgs.Owner)
	if err != nil {
		return nil, err
	}
	vault, err := c.Account(ctx, vm.Principal(vm.Vault, vaultArgs))
	switch {
	case err != nil:
		return nil, err
	case vault.Balance < payment.Amount:
		return nil, fmt.Errorf("insufficient funds: the vault has %s", rewards.Coins(vault.Balance))
	case owner.Balance == 0:
		return nil, fmt.Errorf("send coins for fees to the vault's owner, %s", address.Text(c.HRP, owner.Address))
	case owner.Nonce != owner.Executed:
		return nil, ErrPending
	}
	d := &Drain{client: c, owner: ownerArgs, Cost: Cost{Amount: payment.Amount, GasPrice: gasPrice}}
	next := vm.Payload{Nonce: owner.Nonce, GasPrice: gasPrice}
	add := func(name string, unsigned []byte) {
		d.Steps = append(d.Steps, Step{Name: name, unsigned: unsigned, signatures: make(map[int]wire.EdSignature)})
		next.Nonce++
	}
	if !owner.Spawned {
		add("spawning the owner", vm.SelfSpawn(vm.Vesting, ownerArgs, next))
	}
	if !vault.Spawned {
		add("spawning the vault", vm.Spawn(owner.Address, vm.Vault, vaultArgs, next))
	}
	add("draining the vault", vm.Drain(owner.Address, vm.DrainArgs{Vault: vault.Address, SpendArgs: payment}, next))
	return d, d.addFees()
}

// addFees sets the fee of each step, and their sum.
func (d *Drain) addFees() (err error) {
	for i := range d.Steps {
		step := &d.Steps[i]
		raw := slices.Clone(step.unsigned)
		for key := range d.owner.Required {
			raw = vm.AppendKeyedSignature(raw, key, wire.EdSignature{})
		}
		if step.fee, err = d.client.maxFee(payer{template: vm.Vesting, args: d.owner}, raw); err != nil {
			return err
		}
		if d.Fee > math.MaxUint64-step.fee {
			return errPriceTooHigh(d.GasPrice)
		}
		d.Fee += step.fee
	}
	return nil
}

// Sign signs all steps, if the key is one of the owner's.
func (d *Drain) Sign(key signing.WalletKey) {
	for i, public := range d.owner.Keys {
		for _, s := range d.Steps {
			if public == key.PublicKey() {
				s.signatures[i] = key.SignTransaction(d.client.Genesis[:], s.unsigned)
			}
		}
	}
}

// Signatures returns all signatures as lines of text, for Add.
func (d *Drain) Signatures() (text []byte) {
	for _, s := range d.Steps {
		for _, signature := range s.signatures {
			text = fmt.Appendf(text, "%x\n", signature[:])
		}
	}
	return text
}

// Add adds the signatures of others, before any call of Sign. The signatures of spawns that are executed by now are
// ignored.
func (d *Drain) Add(text []byte) error {
	lines := strings.Fields(string(text))
	const maxSteps = 3 // two spawns and the drain
	// A line does not say whose signature it is, so it is tried with each step and each key.
	for _, line := range lines[:min(len(lines), maxSteps*vm.MaxKeys)] {
		signature, _ := hex.DecodeString(line) // what is damaged does not verify
		for _, s := range d.Steps {
			for i, key := range d.owner.Keys {
				if ed25519.Verify(key[:], slices.Concat(d.client.Genesis[:], s.unsigned), signature) {
					s.signatures[i] = wire.EdSignature(signature)
				}
			}
		}
	}
	if len(lines) > 0 && len(d.Steps[len(d.Steps)-1].signatures) == 0 {
		return ErrSignatures
	}
	return nil
}

// Missing returns how many more keys must sign.
func (d *Drain) Missing() (n int) {
	for _, s := range d.Steps {
		n = max(n, int(d.owner.Required)-len(s.signatures))
	}
	return n
}

// Submit submits a step. No signature may be missing, and the step before must be executed.
func (d *Drain) Submit(ctx context.Context, s Step) (wire.TransactionID, error) {
	owner, err := d.client.Account(ctx, vm.Principal(vm.Vesting, d.owner))
	if err != nil {
		return wire.TransactionID{}, err
	}
	if err := (Cost{Fee: s.fee}).CoveredBy(owner.Pending); err != nil {
		return wire.TransactionID{}, err
	}
	raw := slices.Clone(s.unsigned)
	for _, i := range slices.Sorted(maps.Keys(s.signatures))[:d.owner.Required] {
		raw = vm.AppendKeyedSignature(raw, uint8(i), s.signatures[i])
	}
	return d.client.submitSigned(ctx, raw)
}
