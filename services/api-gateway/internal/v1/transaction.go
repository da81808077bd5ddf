package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	rpc "google.golang.org/genproto/googleapis/rpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
)

// transactionService implements spec 09 §6.1.
type transactionService struct {
	pb.UnimplementedTransactionServiceServer
	*api
}

// SubmitTransaction submits a transaction to the mempool, which publishes it.
func (s *transactionService) SubmitTransaction(
	ctx context.Context, in *pb.SubmitTransactionRequest,
) (*pb.SubmitTransactionResponse, error) {
	if len(in.GetTransaction()) == 0 {
		return nil, invalid("`Transaction` payload empty")
	}
	id, err := s.Node.Submit(ctx, in.GetTransaction())
	if err != nil {
		return nil, err
	}
	return &pb.SubmitTransactionResponse{
		Status: &rpc.Status{},
		Txstate: &pb.TransactionState{
			Id: &pb.TransactionId{Id: id[:]}, State: pb.TransactionState_TRANSACTION_STATE_MEMPOOL,
		},
	}, nil
}

// ParseTransaction parses a transaction against the current state.
func (s *transactionService) ParseTransaction(
	ctx context.Context, in *pb.ParseTransactionRequest,
) (*pb.ParseTransactionResponse, error) {
	if len(in.GetTransaction()) == 0 {
		return nil, invalid("empty transaction")
	}
	tx, err := s.Node.Parse(ctx, in.GetTransaction(), in.GetVerify())
	if err != nil {
		return nil, err
	}
	return &pb.ParseTransactionResponse{Tx: s.transaction(&state.Transaction{
		ID: wire.NewRawTx(tx.Raw()).ID, Raw: tx.Raw(), Header: &tx.Header,
	})}, nil
}

// TransactionsState returns the states of transactions, in the order of the request.
func (s *transactionService) TransactionsState(
	ctx context.Context, in *pb.TransactionsStateRequest,
) (*pb.TransactionsStateResponse, error) {
	if len(in.GetTransactionId()) == 0 {
		return nil, invalid("`TransactionId` must include one or more transaction IDs")
	}
	ids := transactionIDs(in.GetTransactionId())
	out := &pb.TransactionsStateResponse{}
	size := 0
	for first := 0; first < len(ids); first += txChunk {
		chunk := ids[first:min(len(ids), first+txChunk)]
		states, err := s.transactionStates(ctx, chunk)
		if err != nil {
			return nil, err
		}
		for i, id := range chunk {
			out.TransactionsState = append(out.TransactionsState, &pb.TransactionState{
				Id: in.GetTransactionId()[first+i], State: states.of(id),
			})
			if in.GetIncludeTransactions() {
				included := s.transactionOrEmpty(states.stored[id])
				out.Transactions = append(out.Transactions, included)
				size += len(included.GetRaw())
			}
		}
		if size > s.SendSize {
			return nil, s.tooLarge()
		}
	}
	return out, nil
}

// transactionOrEmpty returns an empty message for an unknown transaction.
func (a *api) transactionOrEmpty(tx *state.Transaction) *pb.Transaction {
	if tx == nil {
		return &pb.Transaction{}
	}
	return a.transaction(tx)
}

// transactionIDs returns ids of the right length: longer ones are cut, shorter ones
// padded.
func transactionIDs(in []*pb.TransactionId) []wire.TransactionID {
	out := make([]wire.TransactionID, len(in))
	for i := range in {
		copy(out[i][:], in[i].GetId())
	}
	return out
}
