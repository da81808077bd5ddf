package node

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// Projected returns what accounts will hold after all their transactions in the mempool.
// It fails while the state service is unavailable: with an account's current nonce, a client would sign a transaction
// that conflicts with a pending one.
func (n *Node) Projected(ctx context.Context, accounts []wire.Account) ([]contract.Projection, error) {
	if len(accounts) == 0 {
		return nil, nil
	}
	request := contract.ProjectedRequest{Addresses: make([]wire.Address, len(accounts))}
	for i, a := range accounts {
		request.Addresses[i] = a.Address
	}
	// Let another API call use the processor while this one waits for the reply.
	defer budget.Pause(ctx)()
	reply, err := n.project(ctx, request)
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "the mempool is not available, try again later: %v", err)
	}
	if len(reply.Projections) != len(accounts) {
		return nil, status.Errorf(codes.Internal, "expected %d projections, got %d",
			len(accounts), len(reply.Projections))
	}
	return reply.Projections, nil
}

// The attempts to get a projection bridge a reload of the mempool, or a planned change of its leader.
const (
	projectAttempts = 8
	projectPause    = 250 * time.Millisecond
)

func (n *Node) project(ctx context.Context, request contract.ProjectedRequest) (contract.ProjectedReply, error) {
	ctx, cancel := context.WithTimeout(ctx, mempoolTimeout)
	defer cancel()
	for attempt := 1; ; attempt++ {
		reply, err := bus.Request(ctx, n.Bus, contract.Projected(), request)
		if err == nil || attempt == projectAttempts {
			return reply, err
		}
		if actor.Sleep(ctx, projectPause) != nil {
			return reply, err
		}
	}
}

// accounts reads the newest versions of accounts for the state machine.
type accounts struct {
	ctx context.Context //nolint:containedctx // used during one call only
	n   *Node
}

// Account implements vm.AccountReader.
func (r accounts) Account(a wire.Address) (wire.Account, error) {
	found, err := state.AccountsAt(r.ctx, r.n.DB, []wire.Address{a}, state.Latest)
	if err != nil {
		return wire.Account{}, fmt.Errorf("account: %w", err)
	}
	if len(found) == 0 {
		return wire.Account{Address: a}, nil
	}
	return found[0], nil
}
