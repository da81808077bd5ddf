package console

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

func unknown(kind string) error {
	return notFound("This node has no %s with this id. It may belong to another network, "+
		"or may not have arrived yet: this page shows it when it does.", kind)
}

type layerRow struct {
	consensus.Summary
	// Applied is nil until the state has the layer.
	Applied *state.Applied
}

// readLayers returns the layers from to to, descending.
func (c *Console) readLayers(ctx context.Context, from, to wire.LayerID) ([]layerRow, error) {
	summaries, e1 := consensus.Summaries(ctx, c.Node.DB, from, to)
	applied, e2 := state.AppliedBetween(ctx, c.Node.DB, from, to)
	if err := cmp.Or(e1, e2); err != nil {
		return nil, err
	}
	rows := store.Column(summaries, func(s *consensus.Summary) layerRow { return layerRow{Summary: *s} })
	for i := range applied {
		rows[applied[i].Layer-from].Applied = &applied[i]
	}
	slices.Reverse(rows)
	return rows, nil
}

// hasBegun reports whether the genesis has passed. Before it, the present layer is 0 too.
func (c *Console) hasBegun() bool { return !c.Node.Now().Before(c.Node.Network.Genesis.Time) }

func (c *Console) layers(ctx context.Context, r *request) (any, error) {
	if !c.hasBegun() {
		return listOf[layerRow](0, nil), nil
	}
	to := r.now.Status.Layer - min(r.now.Status.Layer, r.offset())
	rows, err := c.readLayers(ctx, wire.LayerID(to-min(to, listRows)), wire.LayerID(to))
	return listOf(r.offset(), rows), err
}

type layerView struct {
	history
	layerRow
	Blocks []state.Block
}

func (c *Console) layer(ctx context.Context, r *request) (any, error) {
	id := wire.LayerID(r.number("id"))
	if !c.hasBegun() {
		return nil, notFound("Layer %d has not begun, because the genesis is in the future.", id)
	}
	if present := c.Node.CurrentLayer(); id > present {
		return nil, notFound("Layer %d has not begun; the present one is %d.", id, present)
	}
	rows, e1 := c.readLayers(ctx, id, id)
	blocks, e2 := state.BlocksBetween(ctx, c.Node.DB, id, id)
	h, e3 := c.readHistory(ctx, state.RewardFilter{Layers: state.Range{From: id, To: id}},
		state.TransactionFilter{From: &id, To: &id}, r.offset())
	if err := cmp.Or(e1, e2, e3); err != nil {
		return nil, err
	}
	return layerView{h, rows[0], blocks}, nil
}

type blockView struct {
	pager
	ID      wire.BlockID
	Block   wire.Block
	Applied bool
	// These are a page of the block's.
	Rewards      []wire.AnyReward
	Transactions []wire.TransactionID
}

func (c *Console) block(ctx context.Context, r *request) (any, error) {
	v := blockView{ID: wire.BlockID(r.id("id", len(wire.BlockID{})))}
	bodies, err := state.BlockBodies(ctx, c.Node.DB, []wire.BlockID{v.ID})
	if err != nil || len(bodies) == 0 {
		return nil, cmp.Or(err, unknown("block"))
	}
	b := &v.Block
	offset := r.offset()
	if err := codec.Decode(bodies[v.ID], b); err != nil {
		return nil, fmt.Errorf("decode block: %w", err)
	}
	v.pager = pagerOf(offset, listRows, max(len(b.Rewards), len(b.TxIDs)) > int(offset)+listRows)
	v.Rewards, v.Transactions = monitor.Window(b.Rewards, offset, listRows), monitor.Window(b.TxIDs, offset, listRows)
	applied, err := state.AppliedBetween(ctx, c.Node.DB, b.LayerIndex, b.LayerIndex)
	v.Applied = len(applied) > 0 && applied[0].Block == v.ID
	return v, err
}

// atxs lists the ATXs of an identity, or all that were published since the last epoch began.
func (c *Console) atxs(ctx context.Context, r *request) (any, error) {
	f := activation.ATXFilter{From: wire.EpochID(max(r.now.Status.Epoch, 1) - 1)}
	if r.text("identity") != "" {
		f = activation.ATXFilter{Nodes: [][]byte{r.id("identity", len(wire.NodeID{}))}}
	}
	rows, err := activation.ListATXs(ctx, c.Node.DB, f, nil, listRows+1, int64(r.offset()))
	return listOf(r.offset(), rows), err
}

func (c *Console) activation(ctx context.Context, r *request) (any, error) {
	found, err := activation.DetailsByID(ctx, c.Node.DB, []wire.ATXID{wire.ATXID(r.id("id", len(wire.ATXID{})))})
	if err != nil || len(found) == 0 {
		return nil, cmp.Or(err, unknown("ATX"))
	}
	return &found[0], nil
}
