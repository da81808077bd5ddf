package simulation

import (
	"time"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// publishATXs publishes the ATXs of the epoch in its middle, or as soon as the node runs.
func (n *node) publishATXs(layer wire.LayerID) {
	epoch := n.net.params.Epoch(layer)
	if layer.Ordinal(n.net.params.LayersPerEpoch) < n.net.params.LayersPerEpoch/2 {
		return
	}
	for _, i := range n.identities {
		if _, published := n.atxOf(epoch+1, i.id); !published {
			a := i.activate(epoch)
			n.storeATX(a)
			n.net.publish(n, newMessage(topicATX, a.id[:]))
		}
	}
}

// storeATX stores a valid ATX, and adds it to the index, the tortoise and the beacon.
func (n *node) storeATX(a *activation) {
	if n.db.hasATX(a) {
		return
	}
	row := received{a, n.now()}
	n.db.atxs[a.target] = append(n.db.atxs[a.target], row)
	if !n.index.Add(a.target, entryOf(a)) {
		return
	}
	if err := n.tortoise.OnATX(a.target, countedATX(a)); err != nil {
		n.net.fail(n, "weight of an ATX: %v", err)
	}
	if n.beacon.Follows(a.target) {
		n.beacon.StoredATX(a.target, n.beaconATX(row))
	}
}

func entryOf(a *activation) atxcache.Entry {
	e := atxcache.Entry{ID: a.id, NodeID: a.owner.id, Weight: a.weight, BaseHeight: a.base, Nonce: a.nonce}
	e.SetHeight(a.height)
	return e
}

func countedATX(a *activation) tortoise.ATX {
	return tortoise.ATX{Node: a.owner.id, Weight: a.weight, Height: a.height}
}

// atxOf returns the identity's ATX for a target epoch.
func (n *node) atxOf(target wire.EpochID, id wire.NodeID) (entry atxcache.Entry, ok bool) {
	for entry = range n.index.Epoch(target).OfNode(id) {
		return entry, true
	}
	return entry, false
}

// counted gives the tortoise access to the index (tortoise.ATXIndex).
type counted struct{ index *atxcache.Cache }

// ATX implements tortoise.ATXIndex.
func (x counted) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	entry := x.index.Epoch(target).Get(&id)
	if entry == nil {
		return tortoise.ATX{}, false
	}
	return tortoise.ATX{Node: entry.NodeID, Weight: entry.Weight, Height: entry.Height()}, true
}

// Heights implements tortoise.ATXIndex.
func (x counted) Heights(target wire.EpochID) (out []uint64) {
	for entry := range x.index.Epoch(target).All {
		if !entry.Malicious() {
			out = append(out, entry.Height())
		}
	}
	return out
}

// drop drops the ATXs of epochs that the tortoise has dropped.
func (n *node) drop(effects tortoise.Effects) {
	for _, epoch := range effects.DroppedEpochs {
		n.index.Evict(epoch + 1)
	}
}

// report stores a proof of this node and publishes it, except that of hare's messages, which peers
// have seen.
func (n *node) report(p *wire.MalfeasanceProof) {
	raw := codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: *p})
	action := n.handleProof(raw)
	n.net.check(action == validation.Accept, n, "the node's own malfeasance proof is %v", action)
	if p.Type != wire.HareEquivocation {
		n.net.publish(n, newMessage(topicMalfeasance, raw))
	}
}

func (n *node) handleProof(raw []byte) validation.Action {
	return n.convict(n.malfeasance().ValidateGossip(raw, false))
}

func (n *node) malfeasance() *malfeasance.Validator {
	return &malfeasance.Validator{Verifier: n.net.verifier, Reader: convicts{n}}
}

// convict stores a new proof, and marks its identity as malicious.
func (n *node) convict(out malfeasance.Outcome) validation.Action {
	if e := out.Effects; e != nil {
		w := n.net
		w.check(w.dishonest(e.NodeID), n, "proof against honest identity %v", e.NodeID)
		n.db.malicious[e.NodeID] = proof{e.Store, n.now()}
		n.index.SetMalicious(e.NodeID)
		n.tortoise.OnMalfeasance(e.NodeID)
	}
	return out.Action
}

// convicts reads what proofs are validated with (malfeasance.Reader).
type convicts struct{ *node }

// HasATX implements malfeasance.Reader.
func (c convicts) HasATX(id wire.NodeID) (bool, error) {
	for _, rows := range c.db.atxs {
		for _, r := range rows {
			if r.owner.id == id {
				return true, nil
			}
		}
	}
	return false, nil
}

// Commitment implements malfeasance.Reader.
func (c convicts) Commitment(wire.NodeID) (wire.ATXID, bool, error) { return wire.ATXID{}, false, nil }

// Malicious implements malfeasance.Reader.
func (c convicts) Malicious(id wire.NodeID) (bool, error) {
	_, known := c.db.malicious[id]
	return known, nil
}

// nanoseconds returns a time as the grades of ATXs need it; 0 is never.
func nanoseconds(at time.Time) int64 {
	if at.IsZero() {
		return 0
	}
	return at.UnixNano()
}
