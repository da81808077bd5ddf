package coins

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// pageSize is the longest list that a node returns.
const pageSize = 100

// Finality says up to which layer a node reports its results as final.
type Finality struct {
	// Layer is 0 if none of the recent layers is final.
	Layer wire.LayerID
	// IsReliable is false for go-spacemesh and Smeshery 0.4.0, which report layers that can still be reverted.
	IsReliable bool
}

// Finality returns the last final layer. It fails with ErrUnavailable while the node is not synced. Read results
// after it, so that those of the final layers cannot have changed in between.
func (c *Client) Finality(ctx context.Context) (Finality, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	now, err := pb.NewNodeServiceClient(c.conn).Status(ctx, new(pb.NodeStatusRequest))
	if err != nil {
		return Finality{}, unwrapStatus(err)
	}
	if now.Status != pb.NodeStatusResponse_SYNC_STATUS_SYNCED {
		return Finality{}, fmt.Errorf("%w: it is not synced", ErrUnavailable)
	}
	var header metadata.MD
	recent := &pb.LayerRequest{EndLayer: now.AppliedLayer, Limit: pageSize, SortOrder: pb.SortOrder_DESC}
	reply, err := pb.NewLayerServiceClient(c.conn).List(ctx, recent, grpc.Header(&header))
	if err != nil {
		return Finality{}, unwrapStatus(err)
	}
	out := Finality{IsReliable: len(header.Get(client.FinalityHeader)) > 0}
	for _, layer := range reply.Layers {
		if layer.Status == pb.Layer_LAYER_STATUS_VERIFIED {
			out.Layer = max(out.Layer, wire.LayerID(layer.Number))
		}
	}
	return out, nil
}

// Executed is a transaction that has used a nonce of its account.
type Executed struct {
	Result
	ID              wire.TransactionID
	Raw             []byte
	Nonce, GasPrice uint64
	// IsPayment is false for a spawn, which has no To and no Amount.
	IsPayment bool
	To        wire.Address
	Amount    uint64
}

// History returns the transactions that an account has signed and the node has executed since a layer, by nonce. A node
// that was started from a checkpoint lacks those before it.
func (c *Client) History(ctx context.Context, account wire.Address, since wire.LayerID) ([]Executed, error) {
	self := address.Text(c.HRP, account)
	request := &pb.TransactionRequest{
		Address: &self, StartLayer: new(uint32(since)), IncludeResult: true, Limit: pageSize,
	}
	var all []Executed
	for isLastPage := false; !isLastPage; request.Offset += pageSize {
		page, err := c.list(ctx, request)
		if err != nil {
			return nil, err
		}
		for _, found := range page {
			if found.GetTx().GetPrincipal() != self || found.TxResult == nil {
				continue // a deposit
			}
			tx, err := c.executedOf(found)
			if err != nil {
				return nil, err
			}
			all = append(all, tx)
		}
		isLastPage = len(page) < pageSize
	}
	slices.SortStableFunc(all, func(a, b Executed) int { return cmp.Compare(a.Nonce, b.Nonce) })
	return all, nil
}

func (c *Client) list(ctx context.Context, request *pb.TransactionRequest) ([]*pb.TransactionResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	reply, err := c.txs.List(ctx, request)
	return reply.GetTransactions(), unwrapStatus(err)
}

func (c *Client) executedOf(found *pb.TransactionResponse) (out Executed, err error) {
	tx := found.Tx
	out = Executed{
		Result: resultOf(found.TxResult), ID: wire.NewRawTx(tx.Raw).ID, Raw: tx.Raw,
		Nonce: tx.GetNonce().GetCounter(), GasPrice: tx.GasPrice,
	}
	if send := tx.GetContents().GetSend(); send != nil {
		out.IsPayment = true
		out.Amount = send.Amount
		out.To, err = address.Parse(c.HRP, send.Destination)
	}
	return out, err
}

// ResultOf returns the result of a transaction, or nil if the node has none.
func (c *Client) ResultOf(ctx context.Context, id wire.TransactionID) (*Result, error) {
	found, err := c.transaction(ctx, id)
	if err != nil && !errors.Is(err, ErrUnknown) {
		return nil, err
	}
	if found.GetTxResult() == nil {
		return nil, nil
	}
	return new(resultOf(found.TxResult)), nil
}
