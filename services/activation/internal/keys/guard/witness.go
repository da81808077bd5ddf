package guard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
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

// errCloneSuspected ends an operation that has found another signer, but has not locked all identities.
var errCloneSuspected = errors.New("another node is signing for an active identity")

// Witness adds signatures to the records that do not explain them. If such a signature is recent, another node may
// still be signing, and the identity halts. If that identity was active, the other node may be a clone with all keys,
// so all active identities halt in the same transaction. A repeat changes nothing.
func (g *Guard) Witness(ctx context.Context, seen ...Sighting) error {
	if len(seen) == 0 {
		return nil
	}
	ids := slicesx.Map(seen, func(s *Sighting) wire.NodeID { return s.NodeID })
	err := g.update(ctx, ids, operation{decide: func(c *change) error {
		if cloneSuspected := g.addSightings(c, seen); cloneSuspected {
			return errCloneSuspected
		}
		return nil
	}})
	if errors.Is(err, errCloneSuspected) {
		err = g.witnessClone(ctx, ids, seen)
	}
	if err != nil {
		return fmt.Errorf("record signatures from the network: %w", err)
	}
	return nil
}

// witnessClone is Witness with the records of all identities.
func (g *Guard) witnessClone(ctx context.Context, ids []wire.NodeID, seen []Sighting) error {
	recorded, err := g.recordedIdentities(ctx)
	if err != nil {
		return err
	}
	return g.update(ctx, slices.Concat(ids, recorded), operation{decide: func(c *change) error {
		if cloneSuspected := g.addSightings(c, seen); !cloneSuspected { // another replica has come first
			return nil
		}
		for i := range c.entries {
			if record := &c.entries[i].record; record.State() == signing.Active {
				record.Enter(signing.SuspectedClone, c.now)
			}
		}
		return nil
	}})
}

// addSightings changes the records of the signatures, and reports whether that has halted an active identity.
func (g *Guard) addSightings(c *change, seen []Sighting) (cloneSuspected bool) {
	_, epoch := g.currentLayer()
	for _, s := range seen {
		record := c.record(s.NodeID)
		if record.Explains(s.Slot, s.Hash) {
			if s.Slot.Kind == signing.SlotATX {
				record.Extend(wire.EpochID(s.Slot.Major), s.Hash) // the next ATX must build on the latest one
			}
			continue
		}
		wasActive := record.State() == signing.Active
		record.Add(s.Slot, s.Hash)
		record.Enter(g.reasonAfterSighting(record, &s, epoch), c.now)
		c.events = append(c.events, event{id: s.NodeID, name: "witnessed", slot: s.Slot, hash: s.Hash})
		if wasActive && record.State() == signing.Halted {
			cloneSuspected = true
		}
	}
	return cloneSuspected
}

// reasonAfterSighting returns the reason of an identity after a signature that it cannot explain.
func (g *Guard) reasonAfterSighting(r *signing.Record, s *Sighting, current wire.EpochID) signing.Reason {
	signedIn := wire.EpochID(s.Slot.Major)
	if s.Slot.Kind != signing.SlotATX {
		signedIn = g.cfg.Network.Epoch(wire.LayerID(s.Slot.Major))
	}
	isConfirmed := r.Reason == signing.Confirmed || r.Reason == signing.NetworkStopped
	switch before := r.Reason; {
	case before == signing.Exported: // its new node has signed, so the exported record is outdated
		return signing.Superseded
	case before == signing.SuspectedClone && signedIn+1 >= current: // the suspicion is confirmed
		return signing.OtherSigner
	case !before.State().Works(): // it is halted or retired already
		return before
	case signedIn+1 < current: // the signature is old: a node that still ran would have signed since
		return before
	case isConfirmed && g.confirmationCovers(r.Since, s): // the operator has stopped that node since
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
	_, epoch := g.currentLayer()
	maps.DeleteFunc(stored, func(_ wire.NodeID, last signing.Link) bool { return !synced && last.Publish+1 < epoch })
	return g.Witness(ctx, sightingsOf(stored)...)
}

// listener is an identity that listens.
type listener struct {
	// since is Record.Since. A new confirmation changes it, and the listening then starts again.
	since int64
	// until is the layer in which it signs; 0 while the node is not synced, or lacks evidence.
	until wire.LayerID
}

// listenLayers is the rest of a layer and a whole one. It is short because a longer wait would show little more: on
// mainnet an identity signs about one ballot in an epoch. What shows another node is the history that sync brings.
const listenLayers = 2

// listen activates the identities that have listened for listenLayers while the node was synced, and had the
// evidence that they need. At the start and at the end of that time, it checks their stored ATXs for another signer.
func (g *Guard) listen(ctx context.Context, records []summary, synced bool) error {
	layer, _ := g.currentLayer()
	listeners := make(map[wire.NodeID]listener, len(records))
	var started, finished []wire.NodeID
	for _, record := range records {
		l, known := g.listening[record.id]
		if !known || l.since != record.since {
			l = listener{since: record.since}
			started = append(started, record.id)
		}
		clockWasAhead := l.until > layer+listenLayers
		switch {
		case !synced, !g.deps.HasEvidence(record.reason):
			l.until = 0
		case l.until == 0, clockWasAhead:
			l.until = layer + listenLayers
		case layer >= l.until:
			finished = append(finished, record.id)
		}
		listeners[record.id] = l
	}
	if err := g.witnessListeners(ctx, slices.Concat(started, finished), synced); err != nil {
		return err
	}
	g.listening = listeners
	if len(finished) == 0 {
		return nil
	}
	return g.activate(ctx, finished, layer)
}

// activate lets listeners sign from a layer on, unless their records have changed state meanwhile.
func (g *Guard) activate(ctx context.Context, ids []wire.NodeID, layer wire.LayerID) error {
	return g.update(ctx, ids, operation{decide: func(c *change) error {
		for _, id := range ids {
			if record := c.record(id); record.State() == signing.Listening && record.Since == g.listening[id].since {
				// A node that stopped before this one listened may have had a clock that was a layer ahead.
				record.CloseVotes(layer-1, g.cfg.Network.Epoch(layer-1))
				record.Enter(signing.Guarded, c.now)
			}
		}
		return nil
	}})
}
