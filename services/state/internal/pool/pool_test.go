package pool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

// before has the accounts as they were read before a layer.
type before struct{}

func (before) Account(a wire.Address) (wire.Account, error) {
	return wire.Account{Address: a, Balance: 100}, nil
}

func TestApplying_DropsATransactionWhoseNonceWasUsedMeanwhile(t *testing.T) {
	p, payer := New(nil, 100), wire.Address{1}
	_, settle, err := p.Applying(t.Context(), ledger.Application{
		Effects: &vm.Effects{Layer: 1, Accounts: []wire.Account{{Address: payer, NextNonce: 1, Balance: 100}}},
	})
	require.NoError(t, err)
	for nonce := range uint64(2) {
		header := wire.TxHeader{Principal: payer, Nonce: nonce, MaxGas: 1, GasPrice: 1}
		p.journal = append(p.journal, added{mempool.Tx{ID: wire.TransactionID{byte(nonce)}, Header: header}, before{}})
	}
	settle(true)
	require.Equal(t, []wire.TransactionID{{1}}, p.Select(2, 10, [32]byte{}))
}
