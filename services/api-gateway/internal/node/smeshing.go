package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// ErrNoActivation means that there are no identities.
var ErrNoActivation = errors.New("no activation process is running")

// Smeshing sends a request to every replica of the activation service. It succeeds if one
// replies.
func (n *Node) Smeshing(
	ctx context.Context, request contract.SmeshingRequest, receive func(contract.SmeshingReply),
) error {
	replicas, err := activation.Replicas(ctx, n.DB)
	if err != nil {
		return err
	}
	replied := false
	failed := ErrNoActivation
	for _, replica := range replicas {
		// Let another API call use the processor while this one waits for the reply.
		resume := budget.Pause(ctx)
		reply, err := bus.Request(ctx, n.Bus, contract.Smeshing(replica), request)
		resume()
		if err != nil {
			failed = fmt.Errorf("%s: %w", replica, err)
			continue
		}
		replied = true
		receive(reply)
	}
	if replied {
		return nil
	}
	return failed
}
