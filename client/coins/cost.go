package coins

import (
	"errors"
	"fmt"
	"math/bits"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// MinGasPrice is the lowest price, in smidge, that a network accepts.
	MinGasPrice = 1
	// maxUsualFee is about 280 times the fee of a payment at the lowest price.
	maxUsualFee = rewards.SMH / 100
)

// Cost is what a signature permits, in smidge. It follows from the transactions alone, so a node cannot misstate it.
type Cost struct {
	// Amount is 0 for a spawn.
	Amount uint64
	// Fee is the most that the execution can cost.
	Fee      uint64
	GasPrice uint64
}

// Unusual returns why a person should confirm the fee; empty if the fee is usual. The limits are fixed, because a node
// that lies could make any fee look like the fees of other transactions.
func (c Cost) Unusual() string {
	switch {
	case c.GasPrice <= MinGasPrice: // there is no cheaper way
		return ""
	case c.Fee > maxUsualFee:
		return "it is more than " + rewards.Coins(maxUsualFee)
	case c.Amount > 0 && c.Fee > c.Amount:
		return "it is more than the amount"
	default:
		return ""
	}
}

// ErrFunds means that an account cannot pay.
var ErrFunds = errors.New("insufficient funds")

// CoveredBy returns ErrFunds unless a balance is enough for the cost.
func (c Cost) CoveredBy(balance uint64) error {
	if balance < c.Fee || balance-c.Fee < c.Amount {
		return fmt.Errorf("%w: the account has %s, but %s and a fee of up to %s are required",
			ErrFunds, rewards.Coins(balance), rewards.Coins(c.Amount), rewards.Coins(c.Fee))
	}
	return nil
}

// payer is a spawned account, as its keys determine it. It is the only account that parsing a transaction reads.
type payer struct {
	template vm.Template
	args     codec.Serializer
}

// Account implements vm.AccountReader.
func (p payer) Account(a wire.Address) (wire.Account, error) {
	return wire.Account{Address: a, TemplateAddress: new(p.template.Address()), State: codec.MustEncode(p.args)}, nil
}

// maxFee returns the highest fee of a transaction. Only the length of its signatures counts, so they may be blank.
// A node is not asked for the gas: it could report too little, and it would need a signed transaction, which it could
// publish before the fee is confirmed.
func (c *Client) maxFee(from payer, raw []byte) (uint64, error) {
	var tx vm.Transaction
	if err := vm.New(vm.Params{}, signing.NewVerifier(c.Genesis[:])).Parse(&tx, raw, from); err != nil {
		return 0, err
	}
	// The network computes fees modulo 2^64, so an absurd price could cost little: refuse it here.
	overflow, fee := bits.Mul64(tx.Header.MaxGas, tx.Header.GasPrice)
	if overflow != 0 {
		return 0, errPriceTooHigh(tx.Header.GasPrice)
	}
	return fee, nil
}

func errPriceTooHigh(gasPrice uint64) error {
	return fmt.Errorf("a gas price of %d is too high: the fee exceeds 2^64 smidge", gasPrice)
}
