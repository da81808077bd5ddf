package coins

import (
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Transaction is a transaction of a wallet's account that is not signed yet.
type Transaction struct {
	Cost
	key      signing.WalletKey
	unsigned []byte
}

// PlanSpawn returns the transaction that spawns the account of a key.
func (c *Client) PlanSpawn(ctx context.Context, key signing.WalletKey, gasPrice uint64) (*Transaction, error) {
	args := vm.WalletArgs{PublicKey: key.PublicKey()}
	from, err := c.Account(ctx, vm.Principal(vm.Wallet, &args))
	if err != nil {
		return nil, err
	}
	if from.Spawned {
		return nil, errors.New("the account is already spawned")
	}
	if from.Nonce != from.Executed { // a second spawn would fail, and cost its fee
		return nil, errors.New("a spawn transaction for the account is already pending")
	}
	unsigned := vm.SelfSpawn(vm.Wallet, &args, vm.Payload{Nonce: from.Nonce, GasPrice: gasPrice})
	tx, err := c.withFee(&Transaction{Cost: Cost{GasPrice: gasPrice}, key: key, unsigned: unsigned})
	if err != nil {
		return nil, err
	}
	return tx, tx.CoveredBy(from.Pending)
}

// ErrNotSpawned is returned for a payment from an account that is not spawned.
var ErrNotSpawned = errors.New("spawn the account first, with smeshery wallet spawn")

// AddressOf returns the address of a key's account.
func AddressOf(key signing.WalletKey) wire.Address {
	return vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key.PublicKey()})
}

// PlanSend returns the transaction that sends amount smidge from the account of a key, with its next nonce.
func (c *Client) PlanSend(
	ctx context.Context, key signing.WalletKey, to wire.Address, amount, gasPrice uint64,
) (*Transaction, error) {
	from, err := c.Account(ctx, AddressOf(key))
	if err != nil {
		return nil, err
	}
	if !from.Spawned {
		return nil, ErrNotSpawned
	}
	tx, err := c.Spend(key, vm.SpendArgs{To: to, Amount: amount}, vm.Payload{Nonce: from.Nonce, GasPrice: gasPrice})
	if err != nil {
		return nil, err
	}
	return tx, tx.CoveredBy(from.Pending)
}

// Spend returns a payment from the account of a key. It does not ask the node, so the caller chooses the nonce.
func (c *Client) Spend(key signing.WalletKey, payment vm.SpendArgs, payload vm.Payload) (*Transaction, error) {
	cost := Cost{Amount: payment.Amount, GasPrice: payload.GasPrice}
	return c.withFee(&Transaction{Cost: cost, key: key, unsigned: vm.Spend(AddressOf(key), payment, payload)})
}

// withFee sets the fee of a transaction.
func (c *Client) withFee(tx *Transaction) (_ *Transaction, err error) {
	var blank wire.EdSignature
	account := payer{template: vm.Wallet, args: &vm.WalletArgs{PublicKey: tx.key.PublicKey()}}
	tx.Fee, err = c.maxFee(account, slices.Concat(tx.unsigned, blank[:]))
	return tx, err
}

// Sign returns the bytes of a transaction with its signature. They are the same each time.
func (c *Client) Sign(tx *Transaction) []byte {
	signature := tx.key.SignTransaction(c.Genesis[:], tx.unsigned)
	return slices.Concat(tx.unsigned, signature[:])
}
