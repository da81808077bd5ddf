package apigateway_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	alpha "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	beta "github.com/spacemeshos/api/release/go/spacemesh/v2beta1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// pay submits the seed's transaction once.
func (g *gateway) pay(t *testing.T) error {
	_, err := alpha.NewTransactionServiceClient(g.conn).SubmitTransaction(t.Context(),
		&alpha.SubmitTransactionRequest{Transaction: g.Seed.Mempool.Raw})
	return err
}

// payer returns the principal of the seed's transaction, which follows its version.
func (g *gateway) payer() wire.Address { return wire.Address(g.Seed.Mempool.Raw[1:]) }

func TestSubmit_IsNotRefusedAfterItsEffect(t *testing.T) {
	t.Parallel()
	noAnswerFits := func(cfg *apigateway.Config) { cfg.Budget.Answers = 1 }
	t.Run("gRPC", func(t *testing.T) {
		g := start(t, noAnswerFits)
		require.NoError(t, g.pay(t))
		g.Synced.Store(false)
		require.ErrorContains(t, g.pay(t), "tx already exists")
	})
	t.Run("JSON", func(t *testing.T) {
		g := start(t, noAnswerFits)
		request, err := json.Marshal(map[string][]byte{"transaction": g.Seed.Mempool.Raw})
		require.NoError(t, err)
		response, err := json.Marshal(map[string]any{
			"txId": []byte(g.Seed.Mempool.ID), "status": map[string]any{"code": 0, "message": "", "details": []any{}},
		})
		require.NoError(t, err)
		g.exchange(t, exchange{
			Method: http.MethodPost, Path: "/spacemesh.v2alpha1.TransactionService/SubmitTransaction",
			Request: string(request), Status: http.StatusOK, ContentType: "application/json", Body: response,
		})
	})
}

func TestPayments_GetNoGuessWhileTheMempoolIsUnavailable(t *testing.T) {
	t.Parallel()
	needs.Time(t)
	g := start(t)
	g.StopState()
	payer := address.Text(g.Seed.HRP, g.payer())
	_, err := alpha.NewAccountServiceClient(g.conn).List(t.Context(),
		&alpha.AccountRequest{Addresses: []string{payer}, Limit: 1})
	require.Equal(t, codes.Unavailable, status.Code(err))
	_, err = v1.NewGlobalStateServiceClient(g.conn).Account(t.Context(),
		&v1.AccountRequest{AccountId: &v1.AccountId{Address: payer}})
	require.Equal(t, codes.Unavailable, status.Code(err))

	require.Equal(t, codes.FailedPrecondition, status.Code(g.pay(t)), "no service has received it")

	_, err = bus.Serve(t.Context(), g.Connect(contract.StateService), contract.SubmitTransaction(),
		bus.Queue{Length: 1}, func(context.Context, []byte) (validation.Result, error) {
			return validation.Result{}, context.DeadlineExceeded
		})
	require.NoError(t, err)
	err = g.pay(t)
	require.Equal(t, codes.Internal, status.Code(err))
	require.ErrorContains(t, err, "the outcome is unknown")
}

func TestTransaction_ThatWasOvertakenIsIneffectualInEachAPI(t *testing.T) {
	t.Parallel()
	g := start(t)
	ctx := within(t)
	ids := [][]byte{g.Seed.Mempool.ID}
	v1IDs := []*v1.TransactionId{{Id: ids[0]}}
	stream, err := v1.NewTransactionServiceClient(g.conn).TransactionsStateStream(ctx,
		&v1.TransactionsStateStreamRequest{TransactionId: v1IDs})
	require.NoError(t, err)
	g.subscribed(t, 1)
	requireState := func(expected string) {
		require.Equal(t, expected, receive(t, stream).GetTransactionState().GetState().String())
		inV1, err := v1.NewTransactionServiceClient(g.conn).TransactionsState(ctx,
			&v1.TransactionsStateRequest{TransactionId: v1IDs})
		require.NoError(t, err)
		require.Equal(t, expected, inV1.TransactionsState[0].State.String())
		inAlpha, err := alpha.NewTransactionServiceClient(g.conn).List(ctx,
			&alpha.TransactionRequest{Txid: ids, IncludeState: true, Limit: 1})
		require.NoError(t, err)
		require.Equal(t, expected, inAlpha.Transactions[0].TxState.String())
		inBeta, err := beta.NewTransactionServiceClient(g.conn).List(ctx,
			&beta.TransactionRequest{Txid: ids, IncludeState: true, Limit: 1})
		require.NoError(t, err)
		require.Equal(t, expected, inBeta.Transactions[0].TxState.String())
	}
	require.NoError(t, g.pay(t))
	requireState("TRANSACTION_STATE_MEMPOOL")

	const nextNonce = 4 // the transaction has the nonce before it
	layer := wire.LayerID(g.Seed.CurrentLayer) + 10
	g.write(t, "state", "INSERT INTO accounts (address, layer, balance, next_nonce, state) VALUES ($1, $2, 0, $3, '')",
		g.payer(), layer, nextNonce)
	g.publish(t, g.Connect(contract.StateService), "executed", &events.LayerExecuted{Layer: layer})
	requireState("TRANSACTION_STATE_INEFFECTUAL")
}
