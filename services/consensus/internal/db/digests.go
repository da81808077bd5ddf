package db

import (
	"context"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Digest is a row of digests: what the tortoise needs of some ballots of a layer.
type Digest struct {
	Layer wire.LayerID
	Raw   []byte
}

// DigestsOf returns a digest for each layer of the ballots, which must be in the order of their acceptance.
func DigestsOf(rows []Ballot) ([]Digest, error) {
	layers := make(map[wire.LayerID][]tortoise.Ballot)
	for i := range rows {
		b := rows[i].Decoded
		layers[b.Layer] = append(layers[b.Layer], tortoise.BallotWithID(b, rows[i].ID))
	}
	out := make([]Digest, 0, len(layers))
	for _, layer := range slices.Sorted(maps.Keys(layers)) {
		raw, err := tortoise.EncodeDigest(layers[layer])
		if err != nil {
			return nil, err
		}
		out = append(out, Digest{layer, raw})
	}
	return out, nil
}

func (q queries) insertDigests(ctx context.Context, rows []Ballot) error {
	digests, err := DigestsOf(rows)
	if err != nil || len(digests) == 0 {
		return err
	}
	return store.Exec(ctx, q, statement("insert_digests"),
		slicesx.Map(digests, func(d *Digest) int64 { return int64(d.Layer) }),
		slicesx.Map(digests, func(d *Digest) []byte { return d.Raw }))
}

// Digests reads the digests of a range of layers, ascending by layer and then by age.
func (q queries) Digests(ctx context.Context, from, to wire.LayerID) ([]Digest, error) {
	return store.Query[Digest](ctx, q, statement("digests"), from, to).All()
}

// Limits of MergeDigests. A few digests in a layer cost a start nothing. The ballots of a full layer
// need 130 kB; only an identity that equivocates without end makes more of it.
const (
	fewDigests     = 4
	maxMergedBytes = 16 << 20
)

// MergeDigests replaces the digests of each layer of a range by one, if it has many: proposals
// arrive one by one. It requires a transaction.
func (q queries) MergeDigests(ctx context.Context, from, to wire.LayerID) error {
	layers, err := store.Query[wire.LayerID](ctx, q, statement("scattered_layers"), from, to, fewDigests,
		maxMergedBytes).All()
	if err != nil {
		return err
	}
	for _, layer := range layers {
		if err := q.mergeLayer(ctx, layer); err != nil {
			return err
		}
	}
	return nil
}

// mergeLayer replaces the digests of a layer by one that has their ballots in the same order.
func (q queries) mergeLayer(ctx context.Context, layer wire.LayerID) error {
	type part struct {
		seq int64
		raw []byte
	}
	parts, err := store.Query[part](ctx, q, statement("delete_digests"), layer).Into(func(p *part) []any {
		return []any{&p.seq, &p.raw}
	}).All()
	if err != nil || len(parts) == 0 {
		return err
	}
	var all []tortoise.Ballot
	for _, p := range parts {
		if all, err = tortoise.DecodeDigest(all, layer, p.raw); err != nil {
			return err
		}
	}
	merged, err := tortoise.EncodeDigest(all)
	if err != nil {
		return err
	}
	// With the oldest number it stays before a digest that is being written meanwhile.
	return store.Exec(ctx, q, statement("insert_merged_digest"), layer, parts[0].seq, merged)
}

// digestRun is the number of layers whose digests are read at a time: 5 MB on mainnet.
const digestRun = 64

// DigestSource has the digests of layers, as BallotQueries does.
type DigestSource interface {
	Digests(ctx context.Context, from, to wire.LayerID) ([]Digest, error)
}

// DigestReader reads the ballots of ascending layers from their digests, with few statements.
type DigestReader struct {
	q DigestSource
	// rows has the digests of the layers before end that were not returned yet.
	rows    []Digest
	end     wire.LayerID
	ballots []tortoise.Ballot
}

// NewDigestReader returns a reader that has read nothing.
func NewDigestReader(q DigestSource) *DigestReader { return &DigestReader{q: q} }

// Layer returns the ballots of a layer, which must follow the layer of the previous call. The
// result is valid until the next call.
func (r *DigestReader) Layer(ctx context.Context, layer wire.LayerID) (_ []tortoise.Ballot, err error) {
	if layer >= r.end {
		r.end = layer + digestRun
		if r.rows, err = r.q.Digests(ctx, layer, r.end-1); err != nil {
			return nil, err
		}
	}
	r.ballots = r.ballots[:0]
	for ; len(r.rows) > 0 && r.rows[0].Layer == layer; r.rows = r.rows[1:] {
		if r.ballots, err = tortoise.DecodeDigest(r.ballots, layer, r.rows[0].Raw); err != nil {
			return nil, err
		}
	}
	return r.ballots, nil
}

// Declarations reads the distinct active sets and beacons that ATXs declare in their earliest
// ballot of a range of layers.
func (q queries) Declarations(ctx context.Context, from, to wire.LayerID) (out []eligibility.Declaration, _ error) {
	digests := NewDigestReader(q)
	found := make(map[eligibility.Declaration]bool)
	for layer := from; layer <= to; layer++ {
		ballots, err := digests.Layer(ctx, layer)
		if err != nil {
			return nil, err
		}
		earliest, err := q.earliestOfNewDeclarers(ctx, ballots, found, from, layer)
		if err != nil {
			return nil, err
		}
		for _, b := range earliest {
			if b.EpochData == nil {
				continue
			}
			d := eligibility.Declaration{ActiveSet: b.EpochData.ActiveSetHash, Beacon: b.EpochData.Beacon}
			if !found[d] {
				found[d] = true
				out = append(out, d)
			}
		}
	}
	return out, nil
}

// earliestOfNewDeclarers picks the ballots whose declaration is not known yet, and reads the earliest ballots of their
// ATXs in a range of layers. Only the declaration of an earliest ballot counts.
func (q queries) earliestOfNewDeclarers(
	ctx context.Context, ballots []tortoise.Ballot, known map[eligibility.Declaration]bool, from, to wire.LayerID,
) ([]*wire.Ballot, error) {
	var atxs []wire.ATXID
	for i := range ballots {
		data := ballots[i].EpochData
		if data != nil && !known[eligibility.Declaration{ActiveSet: data.ActiveSet, Beacon: data.Beacon}] {
			atxs = append(atxs, ballots[i].ATX)
		}
	}
	if len(atxs) == 0 {
		return nil, nil
	}
	return q.References(ctx, atxs, from, to)
}
