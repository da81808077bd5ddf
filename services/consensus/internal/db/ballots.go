package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Ballot is a row of ballots.
type Ballot struct {
	ID        wire.BallotID
	Hash      wire.Hash32
	Layer     wire.LayerID
	Atx       wire.ATXID
	Node      wire.NodeID
	Signature wire.EdSignature
	// Slots is nil in ballots that refer to a first one.
	Slots *int64
	Blob  []byte
}

// InsertBallots stores ballots; known ones do not change.
func (q queries) InsertBallots(ctx context.Context, rows []Ballot) error {
	return exec(ctx, q, "store ballots", insertBallotsSQL,
		store.Column(rows, func(r *Ballot) []byte { return r.ID[:] }),
		store.Column(rows, func(r *Ballot) []byte { return r.Hash[:] }),
		store.Column(rows, func(r *Ballot) int64 { return int64(r.Layer) }),
		store.Column(rows, func(r *Ballot) []byte { return r.Atx[:] }),
		store.Column(rows, func(r *Ballot) []byte { return r.Node[:] }),
		store.Column(rows, func(r *Ballot) []byte { return r.Signature[:] }),
		store.Column(rows, func(r *Ballot) *int64 { return r.Slots }),
		store.Column(rows, func(r *Ballot) []byte { return r.Blob }))
}

// BallotsOfSlots reads the stored ballots with a layer and an identity of the given ones,
// to find equivocations. Blobs are left out.
func (q queries) BallotsOfSlots(ctx context.Context, rows []Ballot) ([]Ballot, error) {
	return signedBallots(ctx, q, ballotsOfSlotsSQL,
		store.Column(rows, func(r *Ballot) int64 { return int64(r.Layer) }),
		store.Column(rows, func(r *Ballot) []byte { return r.Node[:] }))
}

// Equivocations reads the ballots of identities that have several in a layer, from a
// layer on, ordered by layer and identity.
func (q queries) Equivocations(ctx context.Context, from wire.LayerID) ([]Ballot, error) {
	return signedBallots(ctx, q, equivocationsSQL, int64(from))
}

func signedBallots(ctx context.Context, q store.Querier, sql string, args ...any) ([]Ballot, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read ballots: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (b Ballot, err error) {
		var id, hash, node, sig []byte
		var layer int64
		if err = row.Scan(&id, &hash, &layer, &node, &sig); err != nil {
			return b, err
		}
		return Ballot{
			ID: wire.BallotID(id), Hash: wire.Hash32(hash), Layer: wire.LayerID(layer),
			Node: wire.NodeID(node), Signature: wire.EdSignature(sig),
		}, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read ballots: %w", err)
	}
	return out, nil
}

// BallotsIn reads the ballots of a layer, ascending by id.
func (q queries) BallotsIn(ctx context.Context, layer wire.LayerID) ([]*wire.Ballot, error) {
	return ballots(ctx, q, ballotsInLayerSQL, int64(layer))
}

// FirstBallots reads every identity's lowest-layer ballot of a range of layers.
func (q queries) FirstBallots(ctx context.Context, from, to wire.LayerID) ([]*wire.Ballot, error) {
	return ballots(ctx, q, firstBallotsSQL, int64(from), int64(to))
}

// ReferenceBallot reads an ATX's earliest ballot with epoch data in a range of
// layers; nil if there is none.
func (q queries) ReferenceBallot(
	ctx context.Context, atx wire.ATXID, from, to wire.LayerID,
) (*wire.Ballot, error) {
	found, err := ballots(ctx, q, referenceBallotSQL, atx[:], int64(from), int64(to))
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}

func ballots(ctx context.Context, q store.Querier, sql string, args ...any) ([]*wire.Ballot, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read ballots: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*wire.Ballot, error) {
		var blob []byte
		if err := row.Scan(&blob); err != nil {
			return nil, err
		}
		b := new(wire.Ballot)
		return b, codec.Decode(blob, b)
	})
	if err != nil {
		return nil, fmt.Errorf("read ballots: %w", err)
	}
	return out, nil
}

// LastBallotLayer is the highest layer with a ballot, or 0.
func (q queries) LastBallotLayer(ctx context.Context) (wire.LayerID, error) {
	n, err := one[int64](ctx, q, maxBallotLayerSQL)
	return wire.LayerID(n), err
}

// LastOutputLayer is the highest layer with an output of hare or a certificate, or 0.
func (q queries) LastOutputLayer(ctx context.Context) (wire.LayerID, error) {
	n, err := one[int64](ctx, q, maxOutputLayerSQL)
	return wire.LayerID(n), err
}

// ActiveSet is a row of activesets.
type ActiveSet struct {
	ID    wire.Hash32
	Epoch wire.EpochID
	Blob  []byte
}

// InsertActiveSets stores active sets; known ones do not change.
func (q queries) InsertActiveSets(ctx context.Context, rows []ActiveSet) error {
	_, err := q.Exec(ctx, insertActiveSetsSQL,
		store.Column(rows, func(r *ActiveSet) []byte { return r.ID[:] }),
		store.Column(rows, func(r *ActiveSet) int64 { return int64(r.Epoch) }),
		store.Column(rows, func(r *ActiveSet) []byte { return r.Blob }))
	if err != nil {
		return fmt.Errorf("store active sets: %w", err)
	}
	return nil
}

// CorrectActiveSet replaces a stored set that has a false epoch.
func (q queries) CorrectActiveSet(ctx context.Context, row ActiveSet) error {
	if _, err := q.Exec(ctx, correctActiveSetSQL, row.ID[:], int64(row.Epoch), row.Blob); err != nil {
		return fmt.Errorf("correct active set %s: %w", row.ID, err)
	}
	return nil
}

// ActiveSet reads a set by its hash; nil if it is not stored.
func (q queries) ActiveSet(ctx context.Context, hash wire.Hash32) (*wire.EpochActiveSet, error) {
	blob, err := one[[]byte](ctx, q, activeSetSQL, hash[:])
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	set := new(wire.EpochActiveSet)
	if err := codec.Decode(blob, set); err != nil {
		return nil, fmt.Errorf("stored active set %s: %w", hash, err)
	}
	return set, nil
}

// FirstAppliedBlock reads the block of the lowest non-empty layer that the state
// applied in a range of layers; nil if there is none.
func (q queries) FirstAppliedBlock(ctx context.Context, from, to wire.LayerID) (*wire.Block, error) {
	blob, err := one[[]byte](ctx, q, firstAppliedBlockSQL, int64(from), int64(to))
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b := new(wire.Block)
	return b, codec.Decode(blob, b)
}

// one reads a single value.
func one[T any](ctx context.Context, q store.Querier, sql string, args ...any) (v T, err error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return v, fmt.Errorf("query: %w", err)
	}
	return pgx.CollectExactlyOneRow(rows, pgx.RowTo[T])
}

// SignedBallot is what an identity signed of a ballot.
type SignedBallot struct {
	Node      wire.NodeID
	Meta      wire.BallotMetadata
	Signature wire.EdSignature
}

// SignedBallots reads the ballot with the highest layer of each ATX that has one.
func (q queries) SignedBallots(ctx context.Context, atxs []wire.ATXID) ([]SignedBallot, error) {
	return store.Collect(ctx, q, "last ballots", func(b *SignedBallot) []any {
		return []any{
			store.Fixed(b.Node[:]), &b.Meta.Layer, store.Fixed(b.Meta.MsgHash[:]), store.Fixed(b.Signature[:]),
		}
	}, statement("signed_ballots"), store.Column(atxs, func(id *wire.ATXID) []byte { return id[:] }))
}
