package rotation

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/zeebo/blake3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	hrp          = "standalone"
	payerBalance = 1_000_000_000_000
)

var (
	payerKey     = signing.NewWalletKey([32]byte{1})
	payerWallet  = &vm.WalletArgs{PublicKey: payerKey.PublicKey()}
	payerAddress = vm.Principal(vm.Wallet, payerWallet)
)

// outcome is what a reply to a submission means.
type outcome int

const (
	unknown outcome = iota
	accepted
	refused
)

type payment struct {
	id     [32]byte
	raw    []byte
	amount uint64
}

// payer pays the receiver. Its fields may be read while payUntil does not run.
type payer struct {
	t                 *testing.T
	conn              *grpc.ClientConn
	genesis           []byte
	accepted, refused []payment
	// lastAmount grows, so that all payments differ.
	lastAmount uint64
}

// spawnPayer returns when the first block has spawned the account.
func spawnPayer(t *testing.T, conn *grpc.ClientConn) *payer {
	p := &payer{t: t, conn: conn}
	eventually(t, time.Minute, func() error {
		info, err := v2.NewNetworkServiceClient(conn).Info(t.Context(), new(v2.NetworkInfoRequest))
		p.genesis = info.GetGenesisId()
		return err
	})
	spawn := p.sign(vm.SelfSpawn(vm.Wallet, payerWallet, vm.Payload{GasPrice: 1}))
	await(t, 3*epochDuration, "the spawn is accepted", func() bool { return p.submit(spawn) == accepted })
	await(t, 4*epochDuration, "the spawn is executed", func() bool {
		account, err := readAccount(t, conn, payerAddress)
		return err == nil && account.GetCurrent().GetCounter() == 1
	})
	return p
}

// readAccount returns nil for an account that does not exist.
func readAccount(t *testing.T, conn *grpc.ClientConn, a wire.Address) (*v2.Account, error) {
	request := &v2.AccountRequest{Addresses: []string{address.Text(hrp, a)}, Limit: 1}
	list, err := v2.NewAccountServiceClient(conn).List(t.Context(), request)
	if len(list.GetAccounts()) == 0 {
		return nil, err
	}
	return list.Accounts[0], nil
}

func (p *payer) sign(unsigned []byte) []byte {
	signature := payerKey.SignTransaction(p.genesis, unsigned)
	return append(unsigned, signature[:]...)
}

func (p *payer) newPayment(nonce uint64) payment {
	p.lastAmount++
	spend := vm.SpendArgs{To: receiverAddress, Amount: p.lastAmount}
	raw := p.sign(vm.Spend(payerAddress, spend, vm.Payload{Nonce: nonce, GasPrice: 1}))
	return payment{id: blake3.Sum256(raw), raw: raw, amount: spend.Amount}
}

// submit reads the reply by the table of the guide.
func (p *payer) submit(raw []byte) outcome {
	request := &v2.SubmitTransactionRequest{Transaction: raw}
	_, err := v2.NewTransactionServiceClient(p.conn).SubmitTransaction(p.t.Context(), request)
	switch reply := status.Convert(err); reply.Code() {
	case codes.OK:
		return accepted
	case codes.InvalidArgument:
		if strings.HasSuffix(reply.Message(), "tx already exists") {
			return accepted
		}
		return refused
	case codes.FailedPrecondition, codes.ResourceExhausted:
		return refused
	default:
		p.t.Logf("%s unknown outcome: %v: %.100q", time.Now().Format(time.TimeOnly), reply.Code(), reply.Message())
		return unknown
	}
}

// payUntil pays once a second. It leaves no payment with an unknown outcome.
func (p *payer) payUntil(ctx context.Context) {
	lastAccepted := time.Now()
	for range actor.Every(ctx, time.Second) {
		// The payer counts its nonces, so that it also submits while the node cannot tell the next one.
		nonce := uint64(len(p.accepted) + 1)
		if account, err := readAccount(p.t, p.conn, payerAddress); err == nil {
			assert.Equal(p.t, nonce, account.GetProjected().GetCounter(), "the projected nonce")
		}
		paid := p.pay(nonce)
		if !assert.Less(p.t, time.Since(lastAccepted), harness.RedundantLayer, "the node accepts no payments") {
			return
		}
		if paid {
			lastAccepted = time.Now()
			rival := p.payOnce(p.newPayment(nonce))
			assert.NotEqual(p.t, accepted, rival, "two payments have the nonce %d", nonce)
		}
	}
}

// pay reports whether a new payment was accepted. After an unknown outcome, it submits the same bytes again.
func (p *payer) pay(nonce uint64) bool {
	next := p.newPayment(nonce)
	result := p.payOnce(next)
	paid := result == accepted
	if result == unknown {
		paid = harness.Within(harness.RedundantLayer, poll, func() bool { return p.submit(next.raw) == accepted })
	}
	if paid {
		p.accepted = append(p.accepted, next)
	}
	return paid
}

// payOnce is the first submission of a payment. The payer drops a refused payment, which must never be executed.
func (p *payer) payOnce(next payment) outcome {
	result := p.submit(next.raw)
	if result == refused {
		p.refused = append(p.refused, next)
	}
	return result
}

func (p *payer) checkResults(t *testing.T) {
	t.Logf("%d payments were accepted, and %d refused", len(p.accepted), len(p.refused))
	require.NotEmpty(t, p.accepted)
	require.NotEmpty(t, p.refused)
	assert.Empty(t, p.list(t, p.refused), "the node has stored refused payments")
	states := make(map[string]int)
	for _, tx := range p.list(t, p.accepted) {
		states[fmt.Sprint(tx.GetTxState(), tx.GetTxResult().GetStatus())]++
	}
	assert.Equal(t, map[string]int{"TRANSACTION_STATE_PROCESSED TRANSACTION_STATUS_SUCCESS": len(p.accepted)}, states)
}

func (p *payer) list(t *testing.T, payments []payment) (found []*v2.TransactionResponse) {
	const pageSize = 100
	for page := range slices.Chunk(payments, pageSize) {
		request := &v2.TransactionRequest{IncludeState: true, IncludeResult: true, Limit: pageSize}
		for _, one := range page {
			request.Txid = append(request.Txid, one.id[:])
		}
		list, err := v2.NewTransactionServiceClient(p.conn).List(t.Context(), request)
		require.NoError(t, err)
		found = append(found, list.Transactions...)
	}
	return found
}
