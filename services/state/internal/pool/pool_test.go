package pool

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

var (
	payerKey  = signing.NewWalletKey([32]byte{1})
	payerArgs = vm.WalletArgs{PublicKey: payerKey.PublicKey()}
	payer     = vm.Principal(vm.Wallet, &payerArgs)
)

// before has the accounts as they were read before a layer.
type before struct{}

func (before) Account(a wire.Address) (wire.Account, error) {
	return wire.Account{Address: a, Balance: 1e9}, nil
}

// submit gives the pool a transaction of the payer, as Receive does.
func submit(t *testing.T, p *Pool, nonce uint64) (finish func(error), err error) {
	raw := vm.SelfSpawn(vm.Wallet, &payerArgs, vm.Payload{Nonce: nonce, GasPrice: 1})
	signature := payerKey.SignTransaction(nil, raw)
	machine := vm.New(vm.Params{BlockGasLimit: p.gasLimit}, signing.NewVerifier(nil))
	message := mempool.Message{Source: mempool.Client, Raw: append(raw, signature[:]...)}
	outcome, err := mempool.Check(machine, message, before{})
	require.NoError(t, err)
	require.Equal(t, validation.Accept, outcome.Action, outcome.Err)
	errs, finish := p.Receive([]mempool.Outcome{outcome}, before{})
	return finish, errs[0]
}

func requireNextNonce(t *testing.T, p *Pool, expected uint64) {
	t.Helper()
	nonce, _, err := p.Projection(payer, before{})
	require.NoError(t, err)
	require.Equal(t, expected, nonce)
}

func emptyPool(t *testing.T) *Pool {
	schema := store.Schema{Name: "state", Parts: []store.Part{db.Part()}}
	return New(storetest.Open(t, storetest.URL(t, schema), "state"), 1e9)
}

// useNonceZero begins to apply a layer with a transaction of the payer that the pool has never had.
func useNonceZero(t *testing.T, p *Pool) (settle func(committed bool)) {
	after := []wire.Account{{Address: payer, NextNonce: 1, Balance: 1e9}}
	_, settle, err := p.Applying(t.Context(), ledger.Application{
		Effects: &vm.Effects{
			Layer: 1, Accounts: after, Executed: []vm.Executed{{Header: wire.TxHeader{Principal: payer}}},
		},
		Txs:   []ledger.BlockTx{{}},
		After: func(context.Context, []wire.Address) ([]wire.Account, error) { return after, nil },
	})
	require.NoError(t, err)
	return settle
}

func TestApplying_DropsATransactionWhoseNonceWasUsedMeanwhile(t *testing.T) {
	p := emptyPool(t)
	settle := useNonceZero(t, p)
	for nonce := range uint64(2) {
		finish, err := submit(t, p, nonce)
		require.NoError(t, err)
		finish(nil)
	}
	settle(true)
	txs := p.Sequence(2, time.Unix(0, 0))
	require.Len(t, txs, 1)
	require.EqualValues(t, 1, txs[0].Header.Nonce)
}

func TestProjection_CorrectsAnAccountThatWasReadBeforeTheLayer(t *testing.T) {
	p := emptyPool(t)
	useNonceZero(t, p)(true)
	requireNextNonce(t, p, 1)
}

func TestReload_KeepsATransactionThatIsBeingStored(t *testing.T) {
	p := emptyPool(t)
	finish, err := submit(t, p, 0)
	require.NoError(t, err)
	require.NoError(t, p.Changed(t.Context(), 1))
	requireNextNonce(t, p, 1)

	finish(context.DeadlineExceeded)
	require.NoError(t, p.Repair(t.Context()))
	requireNextNonce(t, p, 0)
}

func TestPool_ServesNothingUntilItHasFollowedARevert(t *testing.T) {
	p := emptyPool(t)
	_, err := submit(t, p, 0)
	require.NoError(t, err)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	require.Error(t, p.Changed(ended, 1))

	require.Empty(t, p.Sequence(2, time.Unix(0, 0)))
	_, _, err = p.Projection(payer, before{})
	require.ErrorIs(t, err, ErrBehind)
	_, err = submit(t, p, 1)
	require.ErrorIs(t, err, ErrBehind)

	require.NoError(t, p.Repair(t.Context()))
	require.Len(t, p.Sequence(2, time.Unix(0, 0)), 1)
}
