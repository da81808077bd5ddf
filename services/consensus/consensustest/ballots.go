package consensustest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// ballot is a row with its decoded blob, which readers must not change.
type ballot struct {
	db.Ballot
	decoded *wire.Ballot
}

// signed returns the columns that show an equivocation.
func (b *ballot) signed() db.Ballot {
	return db.Ballot{ID: b.ID, Hash: b.Hash, Layer: b.Layer, Node: b.Node, Signature: b.Signature}
}

type storedProposal struct {
	layer wire.LayerID
	blob  []byte
}

// InsertBallots implements db.Queries.
func (t *Tables) InsertBallots(_ context.Context, rows []db.Ballot) error {
	defer t.lock()()
	for _, row := range rows {
		if t.ballots[row.ID] != nil {
			continue
		}
		b := &ballot{row, new(wire.Ballot)}
		if err := codec.Decode(row.Blob, b.decoded); err != nil {
			return fmt.Errorf("ballot %s: %w", row.ID, err)
		}
		t.ballots[b.ID], t.voted[b.Layer] = b, append(t.voted[b.Layer], b)
		slices.SortFunc(t.voted[b.Layer], func(x, y *ballot) int { return wire.Compare20(x.ID, y.ID) })
	}
	return nil
}

// between returns the ballots of some layers, ascending by layer and id.
func (t *Tables) between(from, to wire.LayerID) (out []*ballot) {
	for layer := from; layer <= to; layer++ {
		out = append(out, t.voted[layer]...)
	}
	return out
}

// BallotsOfSlots implements db.Queries.
func (t *Tables) BallotsOfSlots(_ context.Context, rows []db.Ballot) (out []db.Ballot, _ error) {
	defer t.lock()()
	found := make(map[*ballot]bool)
	for i := range rows {
		for _, b := range t.voted[rows[i].Layer] {
			if b.Node == rows[i].Node && !found[b] {
				found[b], out = true, append(out, b.signed())
			}
		}
	}
	return out, nil
}

// Equivocations implements db.Queries.
func (t *Tables) Equivocations(_ context.Context, from wire.LayerID) (out []db.Ballot, _ error) {
	defer t.lock()()
	for _, b := range t.between(from, highest(t.voted)) {
		if slices.ContainsFunc(t.voted[b.Layer], func(x *ballot) bool { return x != b && x.Node == b.Node }) {
			out = append(out, b.signed())
		}
	}
	slices.SortStableFunc(out, func(a, b db.Ballot) int {
		return cmp.Or(cmp.Compare(a.Layer, b.Layer), wire.Compare(a.Node, b.Node))
	})
	return out, nil
}

// BallotsIn implements db.Queries.
func (t *Tables) BallotsIn(_ context.Context, layer wire.LayerID) ([]*wire.Ballot, error) {
	defer t.lock()()
	return decoded(t.voted[layer]), nil
}

// BallotIDs returns the ids of a layer's ballots.
func (t *Tables) BallotIDs(layer wire.LayerID) []wire.BallotID {
	defer t.lock()()
	return store.Column(t.voted[layer], func(b **ballot) wire.BallotID { return (*b).ID })
}

func decoded(ballots []*ballot) []*wire.Ballot {
	return store.Column(ballots, func(b **ballot) *wire.Ballot { return (*b).decoded })
}

// distinct returns the first ballot of each key, ascending by key.
func distinct(ballots []*ballot, key func(*ballot) wire.Hash32) []*wire.Ballot {
	slices.SortStableFunc(ballots, func(a, b *ballot) int { return wire.Compare(key(a), key(b)) })
	return decoded(slices.CompactFunc(ballots, func(a, b *ballot) bool { return key(a) == key(b) }))
}

// FirstBallots implements db.Queries.
func (t *Tables) FirstBallots(_ context.Context, from, to wire.LayerID) ([]*wire.Ballot, error) {
	defer t.lock()()
	return distinct(t.between(from, to), func(b *ballot) wire.Hash32 { return wire.Hash32(b.Node) }), nil
}

// References implements db.Queries.
func (t *Tables) References(_ context.Context, atxs []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error) {
	defer t.lock()()
	found := slices.DeleteFunc(t.between(from, to), func(b *ballot) bool { return !slices.Contains(atxs, b.Atx) })
	return distinct(found, func(b *ballot) wire.Hash32 { return wire.Hash32(b.Atx) }), nil
}

// ReferenceBallot implements db.Queries.
func (t *Tables) ReferenceBallot(_ context.Context, atx wire.ATXID, from, to wire.LayerID) (*wire.Ballot, error) {
	defer t.lock()()
	for _, b := range t.between(from, to) {
		if b.Atx == atx && b.Slots != nil {
			return b.decoded, nil
		}
	}
	return nil, nil
}

// LastBallotLayer implements db.Queries.
func (t *Tables) LastBallotLayer(context.Context) (wire.LayerID, error) {
	defer t.lock()()
	return highest(t.voted), nil
}

// LastBallots implements db.Queries.
func (t *Tables) LastBallots(
	_ context.Context, owners []db.Owner, from, to wire.LayerID,
) (map[wire.NodeID]wire.LayerID, error) {
	defer t.lock()()
	out := make(map[wire.NodeID]wire.LayerID)
	for _, b := range t.between(from, to) {
		if slices.ContainsFunc(owners, func(o db.Owner) bool { return o.Atx == b.Atx }) {
			out[b.Node] = b.Layer
		}
	}
	for _, o := range owners {
		if layer, ok := t.built[o.Node]; ok {
			out[o.Node] = max(out[o.Node], layer)
		}
	}
	return out, nil
}

// SignedBallots implements db.Queries.
func (t *Tables) SignedBallots(_ context.Context, atxs []wire.ATXID) (out []db.SignedBallot, _ error) {
	defer t.lock()()
	last := make(map[wire.ATXID]*ballot)
	for _, b := range t.between(0, highest(t.voted)) {
		last[b.Atx] = b
	}
	for _, id := range atxs {
		if b := last[id]; b != nil {
			out = append(out, db.SignedBallot{
				Node: b.Node, Meta: wire.BallotMetadata{Layer: b.Layer, MsgHash: b.Hash}, Signature: b.Signature,
			})
		}
	}
	return out, nil
}

// MarkBuilt implements db.Queries.
func (t *Tables) MarkBuilt(_ context.Context, layer wire.LayerID, nodes []wire.NodeID) (map[wire.NodeID]bool, error) {
	defer t.lock()()
	fresh := make(map[wire.NodeID]bool)
	for _, id := range nodes {
		if last, ok := t.built[id]; !ok || last < layer {
			t.built[id], fresh[id] = layer, true
		}
	}
	return fresh, nil
}

// InsertProposal implements db.Queries.
func (t *Tables) InsertProposal(_ context.Context, id wire.ProposalID, layer wire.LayerID, blob []byte) error {
	defer t.lock()()
	insert(t.proposals, id, storedProposal{layer, blob})
	return nil
}

// DeleteProposals implements db.Queries.
func (t *Tables) DeleteProposals(_ context.Context, layer wire.LayerID) error {
	defer t.lock()()
	maps.DeleteFunc(t.proposals, func(_ wire.ProposalID, p storedProposal) bool { return p.layer < layer })
	return nil
}
