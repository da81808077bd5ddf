package simulation

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// processDue processes the layers that hare did not: once it is done with a layer, or after
// zdist layers (spec 06 §14).
func (n *node) processDue() {
	if !n.synced {
		return // the syncer processes its layers
	}
	if n.behind && n.mesh.Processed() > n.net.genesis {
		n.processOne(n.mesh.Processed())
	}
	for {
		layer, current := n.mesh.Processed()+1, n.layer()
		if layer >= current || n.handled.Contains(layer) && uint32(current-layer) < n.net.params.Tortoise.Zdist {
			return
		}
		n.processOne(layer)
	}
}

// processOne processes a layer, and again after missing blocks were fetched.
func (n *node) processOne(layer wire.LayerID) {
	fetched := false
	for _, id := range n.process(layer) {
		fetched = n.fetchBlock(nil, id) || fetched
	}
	if fetched {
		n.process(layer)
	}
}

// maxMissing limits the blocks that are fetched at a time.
const maxMissing = 256

// process counts the votes up to a layer and makes the state follow (spec 06 §12.2). It returns
// the blocks that are missing.
func (n *node) process(layer wire.LayerID) []wire.BlockID {
	n.drop(n.tortoise.Tally(layer))
	n.mesh.Advance(layer)
	plan := n.mesh.Process(updates(n.tortoise.Updates()), &n.db.ledger)
	err := plan.Err
	if plan.Revert {
		n.revert(plan.RevertTo)
	}
	for i := range plan.Steps {
		if e := n.apply(&plan.Steps[i]); e != nil {
			err = e
			break
		}
	}
	if n.behind = err != nil; !n.behind {
		n.db.layer(layer).processed = true
	}
	missing := plan.Missing
	for _, id := range n.tortoise.Unknown(maxMissing) {
		if !slices.Contains(missing, id) {
			missing = append(missing, id)
		}
	}
	n.net.log(n, "processed %v: verified %v, state %v, missing %d, error %v",
		layer, n.tortoise.Verified(), n.db.ledger.last, len(missing), err)
	return missing
}

func (n *node) revert(to wire.LayerID) {
	n.net.log(n, "reverted to %v", to)
	for layer := to + 1; layer <= n.db.ledger.last; layer++ {
		n.db.layer(layer).hash = nil
	}
	n.db.ledger.revert(to)
	n.mesh.Reverted(to)
}

func (n *node) apply(s *mesh.Step) error {
	if s.Execute {
		if err := n.execute(s.Layer, s.Block); err != nil {
			return fmt.Errorf("apply layer %d: %w", s.Layer, err)
		}
	}
	row := n.db.layer(s.Layer)
	row.hash = &s.Opinion
	for _, v := range s.Validity {
		row.valid[v.ID] = v.Valid
	}
	if s.Verified {
		_, effects := n.tortoise.OnApplied(s.Layer, s.Opinion)
		n.drop(effects)
	}
	n.mesh.Applied(s.Layer)
	return nil
}

func updates(results []tortoise.LayerResult) []mesh.Update {
	out := make([]mesh.Update, len(results))
	for i, r := range results {
		out[i] = mesh.Update{Layer: r.Layer, Verified: r.Verified, Opinion: r.Opinion}
		for _, b := range r.Blocks {
			var flags mesh.Flags
			for flag, set := range map[mesh.Flags]bool{
				mesh.Valid: b.Valid, mesh.Invalid: b.Invalid, mesh.Hare: b.Hare, mesh.Data: b.Data, mesh.Local: b.Local,
			} {
				if set {
					flags |= flag
				}
			}
			out[i].Blocks = append(out[i].Blocks, mesh.Block{ID: b.Header.ID, Flags: flags})
		}
	}
	return out
}

// storeBlock stores a valid block and adds it to the tortoise.
func (n *node) storeBlock(b *wire.Block) {
	id := b.ID()
	if n.db.blocks[id] == nil {
		n.db.blocks[id] = b
		row := n.db.layer(b.LayerIndex)
		row.blocks = append(row.blocks, id)
	}
	n.mesh.Seen(b.LayerIndex)
	n.tortoise.OnBlock(header(b))
}

func header(b *wire.Block) wire.Vote {
	return wire.Vote{ID: b.ID(), LayerID: b.LayerIndex, Height: b.TickHeight}
}

// fetchBlock fetches a block that a connected node has, with its ATXs and transactions.
func (n *node) fetchBlock(from *node, id wire.BlockID) bool {
	for _, p := range n.peers(from) {
		stored := p.db.blocks[id]
		if stored == nil {
			continue
		}
		b, err := block.Read(codec.MustEncode(stored), id, n.net.genesis)
		n.net.check(err == nil, n, "block %v of node %d is invalid: %v", id, p.number, err)
		missing := slices.ContainsFunc(b.Rewards, func(r wire.AnyReward) bool { return !n.fetchATX(p, r.AtxID) })
		if !missing && n.fetchTxs(p, b.TxIDs) {
			n.storeBlock(b)
			return true
		}
	}
	return false
}
