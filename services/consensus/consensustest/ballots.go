package consensustest

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// ballot is a row. Readers must not change its decoded blob.
type ballot = db.Ballot

type storedProposal struct {
	layer wire.LayerID
	blob  []byte
}

// InsertBallots implements db.Queries.
func (t *Tables) InsertBallots(_ context.Context, rows []db.Ballot) error {
	defer t.lock()()
	var fresh []ballot
	for _, row := range rows {
		if t.ballots[row.ID] != nil {
			continue
		}
		b, err := db.DecodeBallot(row.Blob)
		if err != nil {
			return err
		}
		layer := b.Decoded.Layer
		t.ballots[b.ID] = &b
		t.voted[layer] = append(t.voted[layer], &b)
		fresh = append(fresh, b)
		slices.SortFunc(t.voted[layer], func(x, y *ballot) int { return wire.Compare20(x.ID, y.ID) })
	}
	digests, err := db.DigestsOf(fresh)
	for _, d := range digests {
		t.digests[d.Layer] = append(t.digests[d.Layer], d)
	}
	return err
}

// Digests implements db.Queries.
func (t *Tables) Digests(_ context.Context, from, to wire.LayerID) (out []db.Digest, _ error) {
	defer t.lock()()
	for layer := from; layer <= to; layer++ {
		out = append(out, t.digests[layer]...)
	}
	return out, nil
}

// MergeDigests implements db.Queries. It does nothing, because merging changes only the speed of a start.
func (t *Tables) MergeDigests(context.Context, wire.LayerID, wire.LayerID) error { return nil }

// between returns the ballots of some layers, ascending by layer and id.
func (t *Tables) between(from, to wire.LayerID) (out []*ballot) {
	for layer := from; layer <= to; layer++ {
		out = append(out, t.voted[layer]...)
	}
	return out
}

// BallotsOfSlots implements db.Queries.
func (t *Tables) BallotsOfSlots(_ context.Context, rows []db.Ballot) (out []*wire.Ballot, _ error) {
	defer t.lock()()
	for _, row := range rows {
		stored := t.voted[row.Decoded.Layer]
		at := slices.IndexFunc(stored, func(b *ballot) bool { return b.Decoded.AtxID == row.Decoded.AtxID })
		if at >= 0 && !slices.Contains(out, stored[at].Decoded) {
			out = append(out, stored[at].Decoded)
		}
	}
	return out, nil
}

// InsertEquivocation implements db.Queries.
func (t *Tables) InsertEquivocation(_ context.Context, proof *wire.MalfeasanceProof) error {
	defer t.lock()()
	insert(t.equivocations, proof.Data.MaliciousID(), proof)
	return nil
}

// Equivocations implements db.Queries.
func (t *Tables) Equivocations(context.Context) ([]*wire.MalfeasanceProof, error) {
	defer t.lock()()
	return slices.SortedFunc(maps.Values(t.equivocations), func(a, b *wire.MalfeasanceProof) int {
		return wire.Compare(a.Data.MaliciousID(), b.Data.MaliciousID())
	}), nil
}

// BallotsIn returns the ballots of a layer, ascending by id.
func (t *Tables) BallotsIn(layer wire.LayerID) []*wire.Ballot {
	defer t.lock()()
	return decoded(t.voted[layer])
}

// BallotIDs returns the ids of a layer's ballots.
func (t *Tables) BallotIDs(layer wire.LayerID) []wire.BallotID {
	defer t.lock()()
	return slicesx.Map(t.voted[layer], func(b **ballot) wire.BallotID { return (*b).ID })
}

func decoded(ballots []*ballot) []*wire.Ballot {
	return slicesx.Map(ballots, func(b **ballot) *wire.Ballot { return (*b).Decoded })
}

// earliest returns the earliest ballot of each ATX in some layers, ascending by ATX.
func (t *Tables) earliest(from, to wire.LayerID) []*wire.Ballot {
	return firstOfEachATX(decoded(t.between(from, to)))
}

func firstOfEachATX(all []*wire.Ballot) []*wire.Ballot {
	slices.SortStableFunc(all, func(a, b *wire.Ballot) int { return wire.Compare(a.AtxID, b.AtxID) })
	return slices.CompactFunc(all, func(a, b *wire.Ballot) bool { return a.AtxID == b.AtxID })
}

// Declarations implements db.Queries.
func (t *Tables) Declarations(_ context.Context, from, to wire.LayerID) (out []eligibility.Declaration, _ error) {
	defer t.lock()()
	all := slices.DeleteFunc(t.earliest(from, to), func(b *wire.Ballot) bool { return b.EpochData == nil })
	slices.SortStableFunc(all, func(a, b *wire.Ballot) int { return cmp.Compare(a.Layer, b.Layer) })
	for _, b := range all {
		d := eligibility.Declaration{ActiveSet: b.EpochData.ActiveSetHash, Beacon: b.EpochData.Beacon}
		if !slices.Contains(out, d) {
			out = append(out, d)
		}
	}
	return out, nil
}

// References implements db.Queries.
func (t *Tables) References(_ context.Context, atxs []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error) {
	defer t.lock()()
	return slices.DeleteFunc(t.earliest(from, to), func(b *wire.Ballot) bool {
		return !slices.Contains(atxs, b.AtxID)
	}), nil
}

// ReferenceBallots implements db.Queries.
func (t *Tables) ReferenceBallots(_ context.Context, atxs []wire.ATXID, from, to wire.LayerID) ([]*wire.Ballot, error) {
	defer t.lock()()
	return firstOfEachATX(slices.DeleteFunc(decoded(t.between(from, to)), func(b *wire.Ballot) bool {
		return b.EpochData == nil || !slices.Contains(atxs, b.AtxID)
	})), nil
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
	for _, b := range decoded(t.between(from, to)) {
		if slices.ContainsFunc(owners, func(o db.Owner) bool { return o.Atx == b.AtxID }) {
			out[b.SmesherID] = b.Layer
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
func (t *Tables) SignedBallots(_ context.Context, atxs []wire.ATXID) (out []*wire.Ballot, _ error) {
	defer t.lock()()
	last := make(map[wire.ATXID]*ballot)
	for _, b := range t.between(0, highest(t.voted)) {
		last[b.Decoded.AtxID] = b
	}
	for _, id := range atxs {
		if b := last[id]; b != nil {
			out = append(out, b.Decoded)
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
			t.built[id] = layer
			fresh[id] = true
		}
	}
	return fresh, nil
}

// InsertProposals implements db.Queries.
func (t *Tables) InsertProposals(_ context.Context, rows ...db.Proposal) error {
	defer t.lock()()
	for _, r := range rows {
		insert(t.proposals, r.ID, storedProposal{r.Layer, r.Blob})
	}
	return nil
}

// Proposals implements db.Queries.
func (t *Tables) Proposals(_ context.Context, layer wire.LayerID) (out [][]byte, _ error) {
	defer t.lock()()
	for _, id := range slices.SortedFunc(maps.Keys(t.proposals), wire.Compare20[wire.ProposalID]) {
		if p := t.proposals[id]; p.layer == layer {
			out = append(out, p.blob)
		}
	}
	return out, nil
}

// DeleteProposals implements db.Queries.
func (t *Tables) DeleteProposals(_ context.Context, layer wire.LayerID) error {
	defer t.lock()()
	maps.DeleteFunc(t.proposals, func(_ wire.ProposalID, p storedProposal) bool { return p.layer < layer })
	return nil
}

// PruneBallots implements db.Queries.
func (t *Tables) PruneBallots(_ context.Context, oldest wire.LayerID) (bool, error) {
	defer t.lock()()
	before := len(t.ballots)
	t.prunedBefore = max(t.prunedBefore, oldest)
	maps.DeleteFunc(t.ballots, func(_ wire.BallotID, b *ballot) bool { return b.Decoded.Layer < oldest })
	maps.DeleteFunc(t.voted, func(layer wire.LayerID, _ []*ballot) bool { return layer < oldest })
	maps.DeleteFunc(t.digests, func(layer wire.LayerID, _ []db.Digest) bool { return layer < oldest })
	return len(t.ballots) < before, nil
}

// Ballot implements db.Queries.
func (t *Tables) Ballot(_ context.Context, id wire.BallotID) (*wire.Ballot, error) {
	defer t.lock()()
	if b := t.ballots[id]; b != nil {
		return b.Decoded, nil
	}
	return nil, nil
}

// IsPruned reports whether the ballots of a layer were deleted.
func (t *Tables) IsPruned(layer wire.LayerID) bool {
	defer t.lock()()
	return layer < t.prunedBefore
}
