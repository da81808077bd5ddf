package mempool

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestReceive_StrictGossipMustBePaidFor(t *testing.T) {
	const sent = MaxPending + 100
	machine := vm.New(vm.Params{HRP: "sm"}, signing.NewVerifier(nil))
	key := [32]byte{1}
	payer := vm.Principal(vm.Wallet, &vm.WalletArgs{PublicKey: key})
	accepted := func(msg Message, balance, nonces uint64) (count int) {
		pool := NewPool()
		db := newDatabase()
		db.accounts[payer] = wire.Account{Balance: balance, TemplateAddress: new(vm.Wallet.Address()), State: key[:]}
		for i := range uint64(sent) {
			to := wire.Address{4: byte(i), byte(i >> 8)}
			unsigned := vm.Spend(payer, vm.SpendArgs{To: to}, vm.Payload{Nonce: i % nonces, GasPrice: 1})
			msg.Raw = slices.Concat(unsigned, make([]byte, 64))
			msg.Verified = true
			outcome, err := Check(machine, msg, db)
			require.NoError(t, err)
			outcome, err = pool.Receive(outcome, db)
			require.NoError(t, err)
			if outcome.Action == validation.Accept {
				count++
			}
		}
		return count
	}
	for name, c := range map[string]struct {
		balance, nonces uint64
		admitted        int
	}{
		"the balance pays for 110": {4e6, sent, 110},
		"too many are pending":     {1e12, sent, MaxPending},
		"all have one nonce":       {1e12, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.admitted, accepted(Message{Source: Gossip, Strict: true}, c.balance, c.nonces))
			require.Equal(t, sent, accepted(Message{Source: Gossip}, c.balance, c.nonces), "as go-spacemesh")
			require.Equal(t, sent, accepted(Message{Source: ForProposal, Strict: true}, c.balance, c.nonces),
				"the verdict on a proposal must not depend on what the node has admitted")
		})
	}
}
