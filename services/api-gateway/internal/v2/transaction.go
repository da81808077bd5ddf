package v2

import (
	"context"
	"fmt"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// transactionService implements spec 09 §3.8.
type transactionService struct{ n *node.Node }

// List returns a page of transactions by layer.
func (s *transactionService) List(ctx context.Context, r *pb.TransactionRequest) (*pb.TransactionList, error) {
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	f := state.TransactionFilter{
		IDs: orNil(r.Txid), From: (*wire.LayerID)(r.StartLayer), To: (*wire.LayerID)(r.EndLayer),
	}
	if r.GetAddress() != "" {
		a, err := s.n.Address(r.GetAddress())
		if err != nil {
			return nil, invalid(err)
		}
		f.Address = &a
	}
	found, overtaken, err := s.read(ctx, r, f)
	if err != nil {
		return nil, node.Failed(err)
	}
	out := &pb.TransactionList{Transactions: make([]*pb.TransactionResponse, len(found))}
	for i := range found {
		out.Transactions[i] = responseOf(s.n.Text, &found[i], r.IncludeState, r.IncludeResult)
		if overtaken[found[i].ID] {
			out.Transactions[i].TxState = pb.TransactionState_TRANSACTION_STATE_INEFFECTUAL.Enum()
		}
	}
	return out, nil
}

// read reads a page in one snapshot and, if the state is requested, which of its
// transactions can never be executed.
func (s *transactionService) read(
	ctx context.Context, r *pb.TransactionRequest, f state.TransactionFilter,
) (found []state.Transaction, overtaken map[wire.TransactionID]bool, err error) {
	err = s.n.Snapshot(ctx, func(q store.Querier) error {
		page := state.Page{
			Limit: int64(r.Limit), Offset: offset(r.Offset),
			Descending: r.SortOrder == pb.SortOrder_DESC,
		}
		if found, err = state.ListTransactions(ctx, q, f, page); err != nil {
			return err
		}
		if r.IncludeState {
			overtaken, err = state.Overtaken(ctx, q, found)
		}
		return err
	})
	return found, overtaken, err
}

// responseOf converts a stored transaction; it is empty if the bytes are unreadable.
func responseOf(
	text func(wire.Address) string, t *state.Transaction, withState, withResult bool,
) *pb.TransactionResponse {
	tx := &pb.Transaction{Id: t.ID[:], Raw: t.Raw}
	if t.Header != nil {
		if err := fill(text, tx, t.Header); err != nil {
			return &pb.TransactionResponse{}
		}
	}
	out := &pb.TransactionResponse{Tx: tx}
	if withState {
		out.TxState = stateOf(t).Enum()
	}
	if withResult && t.Result != nil {
		out.TxResult = resultOf(text, t.Result)
	}
	return out
}

// fill adds the fields of the header and of the transaction's bytes.
func fill(text func(wire.Address) string, tx *pb.Transaction, h *wire.TxHeader) (err error) {
	if tx.Type, tx.Contents, err = Contents(text, tx.Raw); err != nil {
		return err
	}
	tx.Principal = text(h.Principal)
	tx.Template = text(h.TemplateAddress)
	tx.Method = uint32(h.Method)
	tx.Nonce = &pb.Nonce{Counter: h.Nonce}
	tx.MaxGas = h.MaxGas
	tx.GasPrice = h.GasPrice
	tx.MaxSpend = h.MaxSpend
	return nil
}

func stateOf(t *state.Transaction) pb.TransactionState {
	switch {
	case t.Result != nil && t.Result.Layer != 0:
		return pb.TransactionState_TRANSACTION_STATE_PROCESSED
	case t.Header != nil:
		return pb.TransactionState_TRANSACTION_STATE_MEMPOOL
	}
	return pb.TransactionState_TRANSACTION_STATE_UNSPECIFIED
}

func resultOf(text func(wire.Address) string, r *wire.TransactionResult) *pb.TransactionResult {
	out := &pb.TransactionResult{
		Message: r.Message, GasConsumed: r.Gas, Fee: r.Fee, Block: r.Block[:], Layer: uint32(r.Layer),
		TouchedAddresses: make([]string, len(r.Addresses)),
	}
	switch r.Status {
	case 0:
		out.Status = pb.TransactionResult_TRANSACTION_STATUS_SUCCESS
	case 1:
		out.Status = pb.TransactionResult_TRANSACTION_STATUS_FAILURE
	}
	for i, a := range r.Addresses {
		out.TouchedAddresses[i] = text(a)
	}
	return out
}

// ParseTransaction parses a transaction against the current state.
func (s *transactionService) ParseTransaction(
	ctx context.Context, r *pb.ParseTransactionRequest,
) (*pb.ParseTransactionResponse, error) {
	parsed, err := s.n.Parse(ctx, r.Transaction, r.Verify)
	if err != nil {
		return nil, err
	}
	tx := &pb.Transaction{Raw: r.Transaction}
	if err := fill(s.n.Text, tx, &parsed.Header); err != nil {
		return nil, status.Error(codes.Internal, fmt.Sprintf("contents of a transaction that parses: %v", err))
	}
	return &pb.ParseTransactionResponse{Tx: tx}, nil
}

// SubmitTransaction submits a transaction to the mempool, which publishes it.
func (s *transactionService) SubmitTransaction(
	ctx context.Context, r *pb.SubmitTransactionRequest,
) (*pb.SubmitTransactionResponse, error) {
	id, err := s.n.Submit(ctx, r.Transaction)
	if err != nil {
		return nil, err
	}
	return &pb.SubmitTransactionResponse{Status: &rpcstatus.Status{}, TxId: id[:]}, nil
}

// EstimateGas returns the most gas that a transaction can use.
func (s *transactionService) EstimateGas(
	ctx context.Context, r *pb.EstimateGasRequest,
) (*pb.EstimateGasResponse, error) {
	const verifySignatures = false
	parsed, err := s.n.Parse(ctx, r.Transaction, verifySignatures)
	if err != nil {
		return nil, err
	}
	return &pb.EstimateGasResponse{RecommendedMaxGas: parsed.Header.MaxGas}, nil
}
