package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// transactionStates has some stored transactions, from one snapshot of the database.
type transactionStates struct {
	stored    map[wire.TransactionID]*state.Transaction
	overtaken map[wire.TransactionID]bool
}

func (a *api) transactionStates(ctx context.Context, ids []wire.TransactionID) (transactionStates, error) {
	defer budget.Turn(ctx)()
	out := transactionStates{stored: make(map[wire.TransactionID]*state.Transaction)}
	err := a.Node.Snapshot(ctx, func(q store.Querier) error {
		found, err := state.TransactionsByID(ctx, q, ids)
		if err != nil {
			return err
		}
		for i := range found {
			out.stored[found[i].ID] = &found[i]
		}
		out.overtaken, err = state.Overtaken(ctx, q, found)
		return err
	})
	return out, node.Failed(err)
}

// of returns the state of a transaction (spec 09 §6.1).
func (s transactionStates) of(id wire.TransactionID) pb.TransactionState_TransactionState {
	switch tx := s.stored[id]; {
	case tx == nil || tx.Header == nil:
		return pb.TransactionState_TRANSACTION_STATE_UNSPECIFIED
	case tx.Result != nil:
		return pb.TransactionState_TRANSACTION_STATE_PROCESSED
	case s.overtaken[id]:
		return pb.TransactionState_TRANSACTION_STATE_INEFFECTUAL
	}
	return pb.TransactionState_TRANSACTION_STATE_MEMPOOL
}
