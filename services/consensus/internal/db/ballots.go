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

var (
	signedBallotsSQL      = statement("signed_ballots")
	insertEquivocationSQL = statement("insert_equivocation")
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
	ids, err := store.Collect(ctx, q, "ids of stored ballots",
		func(id *wire.BallotID) []any { return []any{store.Fixed(id[:])} }, insertBallotsSQL,
		store.Column(rows, func(r *Ballot) int64 { return int64(r.Decoded.Layer) }),
		store.Column(rows, func(r *Ballot) []byte { return r.ID[:] }),
		store.Column(rows, func(r *Ballot) []byte { return r.Decoded.AtxID[:] }),
		store.Column(rows, func(r *Ballot) bool { return r.Decoded.EpochData != nil }),
		store.Column(rows, func(r *Ballot) []byte { return r.Blob }))
	if err != nil {
		return err
	}
	inserted := make(map[wire.BallotID]bool, len(ids))
	for _, id := range ids {
		inserted[id] = true
	}
	fresh := make([]Ballot, 0, len(ids))
	for _, r := range rows {
		if inserted[r.ID] {
			fresh, inserted[r.ID] = append(fresh, r), false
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
	_, err = tx.CopyFrom(ctx, pgx.Identifier{"consensus", "ballots"}, []string{"layer", "id", "atx", "first", "blob"},
		pgx.CopyFromSlice(len(rows), func(i int) ([]any, error) {
			b := rows[i].Decoded
			return []any{int64(b.Layer), rows[i].ID[:], b.AtxID[:], b.EpochData != nil, rows[i].Blob}, nil
		}))
	if err != nil {
		return fmt.Errorf("copy ballots: %w", err)
	}
	_, err = tx.CopyFrom(ctx, pgx.Identifier{"consensus", "digests"}, []string{"layer", "digest"},
		pgx.CopyFromSlice(len(digests), func(i int) ([]any, error) {
			return []any{int64(digests[i].Layer), digests[i].Raw}, nil
		}))
	if err != nil {
		return fmt.Errorf("copy digests: %w", err)
	}
	return nil
}

// BallotsOfSlots reads a stored ballot for each layer and ATX of the given ones, to find equivocations.
func (q queries) BallotsOfSlots(ctx context.Context, rows []Ballot) ([]*wire.Ballot, error) {
	return ballots(ctx, q, ballotsOfSlotsSQL,
		store.Column(rows, func(r *Ballot) int64 { return int64(r.Decoded.Layer) }),
		store.Column(rows, func(r *Ballot) []byte { return r.Decoded.AtxID[:] }))
}

// InsertEquivocation stores a proof, unless there is one against its identity.
func (q queries) InsertEquivocation(ctx context.Context, proof *wire.MalfeasanceProof) error {
	node := proof.Data.MaliciousID()
	return exec(ctx, q, "store equivocation", insertEquivocationSQL, node[:], codec.MustEncode(proof))
}

// Equivocations reads the stored proofs, ascending by identity.
func (q queries) Equivocations(ctx context.Context) ([]*wire.MalfeasanceProof, error) {
	return decodeAll[wire.MalfeasanceProof](ctx, q, "equivocations", equivocationsSQL)
}

// ReferenceBallots reads the earliest ballot with epoch data in a range of layers, of each ATX that has one.
func (q queries) ReferenceBallots(
	ctx context.Context, atxs []wire.ATXID, from, to wire.LayerID,
) ([]*wire.Ballot, error) {
	return ballots(ctx, q, referencesSQL, store.Column(atxs, func(id *wire.ATXID) []byte { return id[:] }),
		int64(from), int64(to), true)
}

func ballots(ctx context.Context, q store.Querier, sql string, args ...any) ([]*wire.Ballot, error) {
	return decodeAll[wire.Ballot](ctx, q, "ballots", sql, args...)
}

// decodeAll reads a column of encoded objects.
func decodeAll[T any, P codec.Pointer[T]](
	ctx context.Context, q store.Querier, what, sql string, args ...any,
) ([]*T, error) {
	blobs, err := store.Collect(ctx, q, what, func(b *[]byte) []any { return []any{b} }, sql, args...)
	if err != nil {
		return nil, err
	}
	out := make([]*T, len(blobs))
	for i, blob := range blobs {
		out[i] = new(T)
		if err := codec.Decode(blob, P(out[i])); err != nil {
			return nil, fmt.Errorf("read %s: %w", what, err)
		}
	}
	return out, nil
}

// LastBallotLayer is the highest layer with a ballot, or 0.
func (q queries) LastBallotLayer(ctx context.Context) (wire.LayerID, error) {
	n, err := one[int64](ctx, q, maxBallotLayerSQL)
	return wire.LayerID(n), err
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

// SignedBallots reads the ballot with the highest layer of each ATX that has one.
func (q queries) SignedBallots(ctx context.Context, atxs []wire.ATXID) ([]*wire.Ballot, error) {
	return ballots(ctx, q, signedBallotsSQL, store.Column(atxs, func(id *wire.ATXID) []byte { return id[:] }))
}

// Ballot reads one; nil if it is not stored.
func (q queries) Ballot(ctx context.Context, id wire.BallotID) (*wire.Ballot, error) {
	found, err := ballots(ctx, q, statement("ballot"), id[:])
	if len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}
