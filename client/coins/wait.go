package coins

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Result is the result of a transaction.
type Result struct {
	Success bool
	// Message is the reason of a failure.
	Message  string
	Layer    wire.LayerID
	Fee, Gas uint64
}

func resultOf(r *pb.TransactionResult) Result {
	return Result{
		Success: r.Status == pb.TransactionResult_TRANSACTION_STATUS_SUCCESS, Message: r.Message,
		Layer: wire.LayerID(r.Layer), Fee: r.Fee, Gas: r.GasConsumed,
	}
}

// pollInterval is how often a transaction is polled.
const pollInterval = 500 * time.Millisecond

// Errors of Wait.
var (
	// ErrUnknown: the node dropped the transaction.
	ErrUnknown = errors.New("the node dropped the transaction")
	// ErrIneffectual: the transaction can never be executed.
	ErrIneffectual = errors.New("the transaction will never be executed")
)

// Wait polls a transaction until it is executed, or can never be executed.
func (c *Client) Wait(ctx context.Context, id wire.TransactionID) (Result, error) {
	superseded := false
	for {
		found, err := c.transaction(ctx, id)
		switch {
		case ctx.Err() != nil:
			return Result{}, uncertain(id, fmt.Errorf("stopped waiting: %w", ctx.Err()))
		case errors.Is(err, ErrUnavailable): // retry
		case err != nil:
			return Result{}, uncertain(id, err)
		case found.GetTxResult() != nil:
			return resultOf(found.TxResult), nil
		case superseded:
			// The nonce was used at the last poll. If this transaction had used it, its result would be stored by now.
			return Result{}, fmt.Errorf("%w: another transaction with nonce %d or a higher one was executed",
				ErrIneffectual, found.Tx.Nonce.GetCounter())
		default:
			if err := refused(found.GetTxState()); err != nil {
				return Result{}, err
			}
			superseded = c.superseded(ctx, found.Tx)
			if superseded {
				continue
			}
		}
		_ = actor.Sleep(ctx, pollInterval) // the next call fails if ctx has ended
	}
}

func (c *Client) transaction(ctx context.Context, id wire.TransactionID) (*pb.TransactionResponse, error) {
	found, err := c.list(ctx, &pb.TransactionRequest{
		Txid: [][]byte{id[:]}, IncludeResult: true, IncludeState: true, Limit: 1,
	})
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, ErrUnknown
	}
	return found[0], nil
}

// refused returns an error for final states.
func refused(s pb.TransactionState) error {
	switch s {
	case pb.TransactionState_TRANSACTION_STATE_INEFFECTUAL:
		return fmt.Errorf("%w: another transaction with its nonce or a higher one was executed", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_REJECTED:
		return fmt.Errorf("%w: the node rejected it", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_INSUFFICIENT_FUNDS:
		return fmt.Errorf("%w: insufficient funds", ErrIneffectual)
	case pb.TransactionState_TRANSACTION_STATE_CONFLICTING:
		return fmt.Errorf("%w: it conflicts with another transaction", ErrIneffectual)
	default:
		return nil
	}
}

// superseded reports whether another transaction has used the nonce. go-spacemesh
// does not report that as a state. Errors are ignored: Wait polls again.
func (c *Client) superseded(ctx context.Context, tx *pb.Transaction) bool {
	if tx.GetNonce() == nil {
		return false // without a header, not yet read
	}
	principal, err := address.Parse(c.HRP, tx.Principal)
	if err != nil {
		return false
	}
	account, err := c.Account(ctx, principal)
	return err == nil && account.Executed > tx.Nonce.Counter
}
