package blocks_test

import (
	"context"
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// state replies for the service of that name.
func (w *world) state() {
	w.t.Helper()
	conn, q := w.connect(contract.StateService), bus.Queue{Length: 64}
	serve(w, conn, q, contract.Execute(),
		func(ctx context.Context, r contract.ExecuteRequest) (contract.ExecuteReply, error) {
			w.executed = append(w.executed, r)
			_, err := w.rows.Exec(ctx, "INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(r.Layer), r.Block[:])
			return contract.ExecuteReply{}, err
		})
	serve(w, conn, q, contract.Revert(),
		func(ctx context.Context, r contract.RevertRequest) (contract.RevertReply, error) {
			w.reverted = append(w.reverted, r.To)
			_, err := w.rows.Exec(ctx, "DELETE FROM state.layers WHERE layer > $1", int64(r.To))
			return contract.RevertReply{}, err
		})
	serve(w, conn, q, contract.StoreBlock(), func(ctx context.Context, b wire.Block) (validation.Result, error) {
		return validation.Result{Action: validation.Accept}, w.storeBlock(ctx, &b)
	})
	// The first transaction of a block is ineffective.
	serve(w, conn, q, contract.ExecuteOptimistic(),
		func(ctx context.Context, r contract.OptimisticRequest) (contract.OptimisticReply, error) {
			if w.refuse {
				return contract.OptimisticReply{}, bus.Errorf(bus.Conflict, "not next")
			}
			w.optimistic = append(w.optimistic, r.Block)
			b := &wire.Block{InnerBlock: r.Block}
			b.TxIDs = b.TxIDs[min(1, len(b.TxIDs)):]
			id := b.ID()
			if w.last == b.LayerIndex { // a repeat
				return contract.OptimisticReply{ID: id, Body: codec.MustEncode(b)}, nil
			}
			w.last = b.LayerIndex
			if err := w.storeBlock(ctx, b); err != nil {
				return contract.OptimisticReply{}, err
			}
			_, err := w.rows.Exec(ctx, "INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(b.LayerIndex), id[:])
			return contract.OptimisticReply{ID: id, Body: codec.MustEncode(b)}, err
		})
}

func (w *world) storeBlock(ctx context.Context, b *wire.Block) error {
	id := b.ID()
	_, err := w.rows.Exec(ctx,
		"INSERT INTO state.blocks (id, layer, height, blob) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING",
		id[:], int64(b.LayerIndex), int64(b.TickHeight), codec.MustEncode(b))
	return err
}

// activation signs for the identities, one certify message for a layer.
func (w *world) activation() {
	w.t.Helper()
	conn, q := w.connect(contract.ActivationService), bus.Queue{Length: 64}
	serve(w, conn, q, contract.ProveVRF(holder),
		func(_ context.Context, r contract.VRFRequest) (reply contract.VRFReply, _ error) {
			for _, item := range r.Items {
				reply.Results = append(reply.Results, contract.VRFResult{
					Outcome: contract.Signed, Proof: vrf.Prove(w.smesher(item.NodeID).seed, item.Message),
				})
			}
			return reply, nil
		})
	serve(w, conn, q, contract.Sign(holder),
		func(_ context.Context, r contract.SignRequest) (reply contract.SignReply, _ error) {
			for _, item := range r.Items {
				var c wire.CertifyContent
				if err := codec.Decode(item.Body, &c); err != nil {
					return reply, err
				}
				slot := fmt.Sprint(item.NodeID, c.LayerID)
				if held, taken := w.signed[slot]; taken && string(held) != string(item.Body) {
					reply.Results = append(reply.Results, contract.SignResult{
						Outcome: contract.SignRefused, Reason: "conflict",
					})
					continue
				}
				w.signed[slot] = item.Body
				if item.NodeID == w.spoiled {
					item.Body = nil
				}
				reply.Results = append(reply.Results, contract.SignResult{
					Outcome: contract.Signed, Signature: w.sign(w.smesher(item.NodeID), signing.Domain(item.Domain),
						item.Body),
				})
			}
			return reply, nil
		})
}

// fetcher replies to gossip's fetch requests for proposals.
func (w *world) fetcher() {
	w.t.Helper()
	q := bus.Queue{Length: 64}
	serve(w, w.gossip, q, contract.Fetch(wire.HintProposal),
		func(_ context.Context, r contract.FetchRequest) (contract.FetchReply, error) {
			for _, a := range w.peers {
				if slices.Contains(r.Hashes, wire.Pad32(a.Proposal.ID())) {
					if err := w.proposals.Add(a); err != nil {
						return contract.FetchReply{}, err
					}
				}
			}
			return contract.FetchReply{Outcomes: make([]contract.FetchOutcome, len(r.Hashes))}, nil
		})
}

func (w *world) smesher(id wire.NodeID) *smesher {
	for _, s := range w.smeshers {
		if s.id == id {
			return s
		}
	}
	return nil
}

func serve[Req, Rep any](w *world, c *bus.Conn, q bus.Queue, e contract.Endpoint[Req, Rep], h bus.Handler[Req, Rep]) {
	w.t.Helper()
	_, err := bus.Serve(context.Background(), c, e, q, func(ctx context.Context, r Req) (Rep, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		return h(ctx, r)
	})
	require.NoError(w.t, err)
}
