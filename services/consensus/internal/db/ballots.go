package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Ballot is a row of ballots.
type Ballot struct {
	ID      wire.BallotID
	Decoded *wire.Ballot
	Blob    []byte
}

// DecodeBallot returns the row of an encoded ballot.
func DecodeBallot(blob []byte) (Ballot, error) {
	b := new(wire.Ballot)
	if err := codec.Decode(blob, b); err != nil {
		return Ballot{}, fmt.Errorf("decode ballot: %w", err)
	}
	return Ballot{ID: b.ID(), Decoded: b, Blob: blob}, nil
}

// InsertBallots stores ballots and their digests; known ones do not change. It requires a transaction.
func (q queries) InsertBallots(ctx context.Context, rows []Ballot) error {
	inserted, err := store.Set[wire.BallotID](ctx, q, statement("insert_ballots"), pgx.StrictNamedArgs{
		"layers": slicesx.Map(rows, func(r *Ballot) int64 { return int64(r.Decoded.Layer) }),
		"ids":    slicesx.Map(rows, func(r *Ballot) []byte { return r.ID[:] }),
		"atxs":   slicesx.Map(rows, func(r *Ballot) []byte { return r.Decoded.AtxID[:] }),
		"first":  slicesx.Map(rows, func(r *Ballot) bool { return r.Decoded.EpochData != nil }),
		"blobs":  slicesx.Map(rows, func(r *Ballot) []byte { return r.Blob }),
	})
	if err != nil {
		return err
	}
	fresh := make([]Ballot, 0, len(inserted))
	for _, r := range rows {
		if inserted[r.ID] {
			fresh = append(fresh, r)
			inserted[r.ID] = false // rows may have a ballot twice
		}
	}
	return q.insertDigests(ctx, fresh)
}

// CopyBallotsTx is InsertBallots for many ballots that are all new.
func CopyBallotsTx(ctx context.Context, tx pgx.Tx, rows []Ballot) error {
	digests, err := DigestsOf(rows)
	if err != nil {
		return err
	}
	err = store.CopyTx(ctx, tx, "consensus.ballots", rows, func(b *Ballot) []any {
		return []any{b.Decoded.Layer, b.ID, b.Decoded.AtxID, b.Decoded.EpochData != nil, b.Blob}
	}, "layer", "id", "atx", "first", "blob")
	if err != nil {
		return err
	}
	return store.CopyTx(ctx, tx, "consensus.digests", digests, func(d *Digest) []any {
		return []any{d.Layer, d.Raw}
	}, "layer", "digest")
}

// BallotsOfSlots reads a stored ballot for each layer and ATX of the given ones, to find equivocations.
func (q queries) BallotsOfSlots(ctx context.Context, rows []Ballot) ([]*wire.Ballot, error) {
	return store.Query[*wire.Ballot](ctx, q, statement("ballots_of_slots"),
		slicesx.Map(rows, func(r *Ballot) int64 { return int64(r.Decoded.Layer) }),
		slicesx.Map(rows, func(r *Ballot) []byte { return r.Decoded.AtxID[:] })).All()
}

// InsertEquivocation stores a proof, unless there is one against its identity.
func (q queries) InsertEquivocation(ctx context.Context, proof *wire.MalfeasanceProof) error {
	node := proof.Data.MaliciousID()
	return store.Exec(ctx, q, statement("insert_equivocation"), node, codec.MustEncode(proof))
}

// Equivocations reads the stored proofs, ascending by identity.
func (q queries) Equivocations(ctx context.Context) ([]*wire.MalfeasanceProof, error) {
	return store.Query[*wire.MalfeasanceProof](ctx, q, statement("equivocations")).All()
}

// ReferenceBallots reads the earliest ballot with epoch data in a range of layers, of each ATX that has one.
func (q queries) ReferenceBallots(
	ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID,
) ([]*wire.Ballot, error) {
	return store.Query[*wire.Ballot](ctx, q, statement("reference_ballots"), atxs, from, to).All()
}

// LastBallotLayer is the highest layer with a ballot, or 0.
func (q queries) LastBallotLayer(ctx context.Context) (wire.LayerID, error) {
	return store.Query[wire.LayerID](ctx, q, statement("max_ballot_layer")).One()
}

// FirstAppliedBlock reads the block of the lowest non-empty layer that the state
// applied in a range of layers; nil if there is none.
func (q queries) FirstAppliedBlock(ctx context.Context, from, to wire.LayerID) (*wire.Block, error) {
	return store.Query[wire.Block](ctx, q, statement("first_applied_block"), from, to).OrNil()
}

// SignedBallots reads the ballot with the highest layer of each ATX that has one.
func (q queries) SignedBallots(ctx context.Context, atxs []wire.ATXID) ([]*wire.Ballot, error) {
	return store.Query[*wire.Ballot](ctx, q, statement("signed_ballots"), atxs).All()
}

// Ballot reads one; nil if it is not stored.
func (q queries) Ballot(ctx context.Context, id wire.BallotID) (*wire.Ballot, error) {
	return store.Query[wire.Ballot](ctx, q, statement("ballot"), id).OrNil()
}
