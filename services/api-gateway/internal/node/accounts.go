package node

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// Projected returns what accounts will hold after all their transactions in the mempool.
// While the state service is unavailable this is what they hold now.
func (n *Node) Projected(ctx context.Context, accounts []wire.Account) []contract.Projection {
	out := make([]contract.Projection, len(accounts))
	for i, a := range accounts {
		out[i] = contract.Projection{Nonce: a.NextNonce, Balance: a.Balance}
	}
	if len(accounts) == 0 {
		return out
	}
	request := contract.ProjectedRequest{Addresses: make([]wire.Address, len(accounts))}
	for i, a := range accounts {
		request.Addresses[i] = a.Address
	}
	// Let another API call use the processor while this one waits for the reply.
	defer budget.Pause(ctx)()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if r, err := bus.Request(ctx, n.Bus, contract.Projected(), request); err == nil && len(r.Projections) == len(out) {
		return r.Projections
	}
	return out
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
