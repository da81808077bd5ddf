package console

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

func unknown(kind string) error {
	return notFound("This node has no %s with this id. It may belong to another network, or may not have arrived "+
		"yet. This page will show it when it does.", kind)
}

type layerRow struct {
	consensus.Summary
	// Applied is nil until the state has the layer.
	Applied *state.Applied
	IsFinal bool
}

// readLayers returns the layers from to to, descending.
func (c *Console) readLayers(ctx context.Context, from, to wire.LayerID) ([]layerRow, error) {
	finality, e0 := c.Node.Finality(ctx, c.Node.DB)
	summaries, e1 := consensus.Summaries(ctx, c.Node.DB, from, to)
	applied, e2 := state.AppliedBetween(ctx, c.Node.DB, from, to)
	if err := cmp.Or(e0, e1, e2); err != nil {
		return nil, err
	}
	rows := slicesx.Map(summaries, func(s *consensus.Summary) layerRow {
		return layerRow{Summary: *s, IsFinal: s.Layer <= finality.Final}
	})
	for i := range applied {
		rows[applied[i].Layer-from].Applied = &applied[i]
	}
	slices.Reverse(rows)
	return rows, nil
}

// hasBegun reports whether the genesis has passed. Before it, the current layer is 0 too.
func (c *Console) hasBegun() bool { return !c.Node.Now().Before(c.Node.Network.Genesis.Time) }

func (c *Console) layers(ctx context.Context, r *request) (any, error) {
	if !c.hasBegun() {
		return listOf[layerRow](0, nil), nil
	}
	to := r.snapshot.Status.Layer - min(r.snapshot.Status.Layer, r.offset())
	rows, err := c.readLayers(ctx, wire.LayerID(to-min(to, listRows)), wire.LayerID(to))
	return listOf(r.offset(), rows), err
}

type layerView struct {
	history
	layerRow
	Blocks []state.Block
}

// layer loads the page of a layer that has begun, with its blocks, rewards and transactions.
func (c *Console) layer(ctx context.Context, r *request) (any, error) {
	id := wire.LayerID(r.number("id"))
	if !c.hasBegun() {
		return nil, notFound("Layer %d has not started yet, because genesis is in the future.", id)
	}
	if current := c.Node.CurrentLayer(); id > current {
		return nil, notFound("Layer %d has not started yet. The current layer is %d.", id, current)
	}
	rows, layerErr := c.readLayers(ctx, id, id)
	blocks, blocksErr := state.BlocksBetween(ctx, c.Node.DB, id, id)
	past, historyErr := c.readHistory(ctx, state.RewardFilter{Layers: state.Range{From: id, To: id}},
		state.TransactionFilter{From: &id, To: &id}, r.offset())
	if err := cmp.Or(layerErr, blocksErr, historyErr); err != nil {
		return nil, err
	}
	return layerView{past, rows[0], blocks}, nil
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

// block loads the page of a block: a part of its rewards and transactions, and whether it was applied.
func (c *Console) block(ctx context.Context, r *request) (any, error) {
	view := blockView{ID: wire.BlockID(r.id("id", len(wire.BlockID{})))}
	bodies, err := state.BlockBodies(ctx, c.Node.DB, []wire.BlockID{view.ID})
	if err != nil || len(bodies) == 0 {
		return nil, cmp.Or(err, unknown("block"))
	}
	block := &view.Block
	offset := r.offset()
	if err := codec.Decode(bodies[view.ID], block); err != nil {
		return nil, fmt.Errorf("decode block: %w", err)
	}
	view.pager = pagerOf(offset, listRows, max(len(block.Rewards), len(block.TxIDs)) > int(offset)+listRows)
	view.Rewards = monitor.Window(block.Rewards, offset, listRows)
	view.Transactions = monitor.Window(block.TxIDs, offset, listRows)
	applied, err := state.AppliedBetween(ctx, c.Node.DB, block.LayerIndex, block.LayerIndex)
	view.Applied = len(applied) > 0 && applied[0].Block == view.ID
	return view, err
}

// atxs lists the ATXs of an identity, or all that were published since the last epoch began.
func (c *Console) atxs(ctx context.Context, r *request) (any, error) {
	f := activation.ATXFilter{From: wire.EpochID(max(r.snapshot.Status.Epoch, 1) - 1)}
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
