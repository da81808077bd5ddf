package guard

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Sighting is a valid signature of a local identity that came from the network.
type Sighting struct {
	NodeID wire.NodeID
	Slot   signing.Slot
	// Hash is the signing.SigningHash; zero if it is not known.
	Hash wire.Hash32
	// Gossiped is set if the message was published just now.
	Gossiped bool
}

// Witness adds signatures to the records that do not explain them. If such a signature is recent, another node may
// still be signing, and the identity halts. A repeat changes nothing.
func (g *Guard) Witness(ctx context.Context, seen ...Sighting) error {
	if len(seen) == 0 {
		return nil
	}
	_, epoch := g.layer()
	err := g.update(ctx, store.Column(seen, func(s *Sighting) wire.NodeID { return s.NodeID }), operation{
		decide: func(c *change) error {
			for _, s := range seen {
				if r := c.record(s.NodeID); !r.Explains(s.Slot, s.Hash) {
					r.Add(s.Slot, s.Hash)
					r.Enter(g.afterSighting(r, &s, epoch), c.now)
					c.events = append(c.events, event{id: s.NodeID, name: "witnessed", slot: s.Slot, hash: s.Hash})
				} else if s.Slot.Kind == signing.SlotATX {
					r.Extend(wire.EpochID(s.Slot.Major), s.Hash)
				}
			}
			return nil
		},
	})
	if err != nil {
		return fmt.Errorf("record signatures from the network: %w", err)
	}
	return nil
}

// afterSighting returns the reason of an identity after a signature that it cannot explain.
func (g *Guard) afterSighting(r *signing.Record, s *Sighting, current wire.EpochID) signing.Reason {
	signedIn := wire.EpochID(s.Slot.Major)
	if s.Slot.Kind != signing.SlotATX {
		signedIn = g.cfg.Network.Epoch(wire.LayerID(s.Slot.Major))
	}
	switch before := r.Reason; {
	case before == signing.Exported:
		return signing.Superseded
	case !before.State().Works(),
		signedIn+1 < current, // a node that still ran would have signed since
		before == signing.Confirmed && g.confirms(r.Since, s):
		return before
	}
	return signing.OtherSigner
}

// storedATXs returns the last ATX that the database knows of each identity that has one. It may have arrived before
// the key.
func (g *Guard) storedATXs(ctx context.Context, ids []wire.NodeID) (map[wire.NodeID]signing.Link, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	type row struct {
		node wire.NodeID
		signing.Link
	}
	rows, err := store.Query[row](ctx, g.deps.DB, statement("last_atxs"), ids).Into(func(r *row) []any {
		return []any{&r.node, &r.Publish, &r.ID}
	}).All()
	stored := make(map[wire.NodeID]signing.Link, len(rows))
	for _, r := range rows {
		stored[r.node] = r.Link
	}
	return stored, err
}

// witnessStored passes the result of storedATXs to Witness, and returns it.
func (g *Guard) witnessStored(ctx context.Context, ids []wire.NodeID) (map[wire.NodeID]signing.Link, error) {
	stored, err := g.storedATXs(ctx, ids)
	if err != nil {
		return nil, err
	}
	return stored, g.Witness(ctx, sightingsOf(stored)...)
}

func sightingsOf(stored map[wire.NodeID]signing.Link) (seen []Sighting) {
	for id, last := range stored {
		slot := signing.Slot{Kind: signing.SlotATX, Major: uint32(last.Publish)}
		seen = append(seen, Sighting{NodeID: id, Slot: slot})
	}
	return seen
}

// witnessListeners is witnessStored, but it takes no ATX for old before the peers have confirmed the clock. The record
// would explain that ATX from then on, and the identity would not halt for it.
func (g *Guard) witnessListeners(ctx context.Context, ids []wire.NodeID, synced bool) error {
	stored, err := g.storedATXs(ctx, ids)
	if err != nil {
		return err
	}
	_, epoch := g.layer()
	maps.DeleteFunc(stored, func(_ wire.NodeID, last signing.Link) bool { return !synced && last.Publish+1 < epoch })
	return g.Witness(ctx, sightingsOf(stored)...)
}

// listener is an identity that listens.
type listener struct {
	// since is that of its record; a new confirmation starts again.
	since int64
	// until is the layer in which it signs; 0 while the node is not synced.
	until wire.LayerID
}

// listenLayers is the rest of a layer and a whole one. It is short because a longer wait would show little more: on
// mainnet an identity signs about one ballot in an epoch. What shows another node is the history that sync brings.
const listenLayers = 2

// listen activates the identities that have listened long enough.
func (g *Guard) listen(ctx context.Context, records []summary, synced bool) error {
	layer, _ := g.layer()
	next := make(map[wire.NodeID]listener, len(records))
	var fresh, done []wire.NodeID
	for _, r := range records {
		l, known := g.listening[r.id]
		if !known || l.since != r.since {
			l = listener{since: r.since}
			fresh = append(fresh, r.id)
		}
		switch {
		case !synced:
			l.until = 0
		case l.until == 0, l.until > layer+listenLayers: // the clock was ahead
			l.until = layer + listenLayers
		case layer >= l.until:
			done = append(done, r.id)
		}
		next[r.id] = l
	}
	if err := g.witnessListeners(ctx, slices.Concat(fresh, done), synced); err != nil {
		return err
	}
	g.listening = next
	if len(done) == 0 {
		return nil
	}
	return g.update(ctx, done, operation{decide: func(c *change) error {
		for _, id := range done {
			if r := c.record(id); r.State() == signing.Listening && r.Since == next[id].since {
				// A node that stopped before this one listened may have had a clock that was a layer ahead.
				r.CloseVotes(layer-1, g.cfg.Network.Epoch(layer-1))
				r.Enter(signing.Guarded, c.now)
			}
		}
		return nil
	}})
}
