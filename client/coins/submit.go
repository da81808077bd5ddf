package coins

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Submit signs a transaction, and gives it to the node.
func (c *Client) Submit(ctx context.Context, tx *Transaction) (wire.TransactionID, error) {
	return c.submitSigned(ctx, c.Sign(tx))
}

// ErrRepeated is returned if the node already has a transaction with the same content and nonce.
var ErrRepeated = errors.New("nothing was sent, because an identical command already created the same transaction")

// ErrUncertain is returned if the network may have a transaction whose result is not known.
var ErrUncertain = errors.New("may still be executed; repeating the command could pay twice, " +
	"so first watch smeshery wallet balance for several layers")

func uncertain(id wire.TransactionID, cause error) error {
	return fmt.Errorf("%w; transaction %x %w", unwrapStatus(cause), id[:], ErrUncertain)
}

func (c *Client) submitSigned(ctx context.Context, raw []byte) (wire.TransactionID, error) {
	id := wire.NewRawTx(raw).ID
	_, err := c.txs.SubmitTransaction(ctx, &pb.SubmitTransactionRequest{Transaction: raw})
	switch {
	case err == nil:
		return id, nil
	case isDuplicate(err):
		return id, fmt.Errorf("%w, %x; repeat the command only if you want to pay again", ErrRepeated, id[:])
	case isRefusal(err):
		return id, unwrapStatus(err)
	case c.resubmit(ctx, raw):
		return id, nil
	}
	return id, uncertain(id, err)
}

// resubmit repeats a submission of unknown outcome, and reports whether the node has the transaction then. A refusal
// proves nothing here, because the first attempt may still arrive.
func (c *Client) resubmit(ctx context.Context, raw []byte) bool {
	ctx, cancel := context.WithTimeout(ctx, c.RetryFor)
	defer cancel()
	for actor.Sleep(ctx, pollInterval) == nil {
		if c.Deliver(ctx, raw) == nil {
			return true
		}
	}
	return false
}

// Deliver submits signed bytes once, and returns nil if the node has them then. Repeating it is always safe. After
// another error than ErrRefused, the node may have them too.
func (c *Client) Deliver(ctx context.Context, raw []byte) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	_, err := c.txs.SubmitTransaction(ctx, &pb.SubmitTransactionRequest{Transaction: raw})
	if isDuplicate(err) {
		return nil
	}
	return unwrapStatus(err)
}

// isDuplicate reports whether the node has the transaction already. That has no code of its own (spec 09 §3.8).
func isDuplicate(err error) bool {
	return strings.HasSuffix(status.Convert(err).Message(), "tx already exists")
}

// isRefusal reports whether a submission has certainly had no effect.
func isRefusal(err error) bool {
	refusals := []codes.Code{codes.InvalidArgument, codes.FailedPrecondition, codes.ResourceExhausted}
	return slices.Contains(refusals, status.Code(err))
}
