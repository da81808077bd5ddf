package db

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Limits for unused sets, in ids. Any peer with an ATX can name sets that it invents.
const (
	unusedOfPeer = 4 * wire.MaxActiveSet
	unusedOfAll  = 4 * unusedOfPeer
	// minUnused is what a smaller set counts as, so that the number of sets is limited too.
	minUnused = unusedOfPeer / 256
)

// NoPeer is the peer of an active set that comes from this node or from a trusted source.
const NoPeer = ""

// ErrOtherIDs means that a stream does not have the ids of the set, for example because it ended early.
var ErrOtherIDs = errors.New("the ids do not match the active set")

// ActiveSet describes a stored set.
type ActiveSet struct {
	ID    wire.Hash32
	Epoch wire.EpochID
	// Size is the number of its ids.
	Size int
}

// InsertActiveSet stores a set, or nothing. The stream is not read if the set is known.
//
// The set of a peer is unused until RetainActiveSets, and may be deleted to make room for newer ones. Without a peer
// it is kept at once.
func (q queries) InsertActiveSet(ctx context.Context, set ActiveSet, peer string, ids iter.Seq[[]wire.ATXID]) error {
	err := store.InTx(ctx, q, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, statement("insert_activeset"), set.ID, set.Epoch, set.Size, peer)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		return insertPieces(ctx, tx, set, ids)
	})
	switch {
	case err != nil:
		return fmt.Errorf("store active set %s: %w", set.ID, err)
	case peer == NoPeer:
		_, err = q.RetainActiveSets(ctx, []wire.Hash32{set.ID}, set.Epoch)
		return err
	}
	return q.evictActiveSets(ctx)
}

// insertPieces stores the ids of a set in pieces, and fails unless they have its size and hash. A piece that another
// set has is only linked, and not sent again.
func insertPieces(ctx context.Context, tx pgx.Tx, set ActiveSet, ids iter.Seq[[]wire.ATXID]) error {
	whole := setstream.NewHasher()
	start := 0
	for piece := range setstream.Cut(ids) {
		hash := setstream.Hash(piece)
		tag, err := tx.Exec(ctx, statement("link_piece"), set.ID, start, hash)
		if err == nil && tag.RowsAffected() == 0 {
			_, err = tx.Exec(ctx, statement("insert_piece"), set.ID, start, hash, setstream.Bytes(piece))
		}
		if err != nil {
			return err
		}
		whole.Add(piece)
		start += len(piece)
	}
	if start != set.Size || whole.Sum() != set.ID {
		return ErrOtherIDs
	}
	return nil
}

func (q queries) evictActiveSets(ctx context.Context) error {
	tag, err := q.Exec(ctx, statement("evict_activesets"), unusedOfPeer, unusedOfAll, minUnused)
	if err != nil {
		return fmt.Errorf("delete unused active sets: %w", err)
	}
	if tag.RowsAffected() == 0 {
		return nil
	}
	return q.deleteUnusedPieces(ctx)
}

func (q queries) deleteUnusedPieces(ctx context.Context) error {
	return store.Exec(ctx, q, statement("delete_unused_pieces"))
}

// RetainActiveSets keeps sets until both their own epoch and a ballot's epoch are pruned, and returns those that are
// not stored.
func (q queries) RetainActiveSets(
	ctx context.Context, hashes []wire.Hash32, ballot wire.EpochID,
) (absent []wire.Hash32, err error) {
	if len(hashes) == 0 {
		return nil, nil
	}
	return store.Query[wire.Hash32](ctx, q, statement("retain_activesets"), hashes, ballot).All()
}

// ActiveSet describes a set; nil if it is not stored.
func (q queries) ActiveSet(ctx context.Context, hash wire.Hash32) (*ActiveSet, error) {
	return q.activeSet(ctx, statement("activeset"), hash)
}

func (q queries) activeSet(ctx context.Context, sql string, key any) (*ActiveSet, error) {
	return store.Query[ActiveSet](ctx, q, sql, key).OrNil()
}

// ActiveSetIDs is consensus.ActiveSetIDs.
func (q queries) ActiveSetIDs(ctx context.Context, hash wire.Hash32, yield func(ids []wire.ATXID) error) error {
	return consensus.ActiveSetIDs(ctx, q, hash, yield)
}

// Piece describes consecutive ids of a set. Similar sets have most pieces in common.
type Piece struct {
	// Hash is the hash of the ids.
	Hash wire.Hash32
	// Start is the number of the set's ids before the piece, and Size the number of those in it.
	Start, Size int
}

// Pieces reads the pieces of a set in their order; none if it is not stored.
func (q queries) Pieces(ctx context.Context, set wire.Hash32) ([]Piece, error) {
	return store.Query[Piece](ctx, q, statement("pieces"), set).All()
}

// PieceIDs reads the ids of a piece. The error is consensus.ErrNoActiveSet if the set is no longer stored.
func (q queries) PieceIDs(ctx context.Context, set wire.Hash32, piece Piece) ([]wire.ATXID, error) {
	raw, err := store.Query[[]byte](ctx, q, statement("piece_ids"), set, piece.Start).One()
	if errors.Is(err, pgx.ErrNoRows) {
		err = consensus.ErrNoActiveSet
	}
	if err != nil {
		return nil, fmt.Errorf("read active set %s: %w", set, err)
	}
	return setstream.IDs(raw), nil
}

// MaxSetWeights is the number of sets whose weight a node knows without them (spec 06 §7.4).
const MaxSetWeights = 10_000

// SetWeight is a row of set_weights. A ballot may name a set that all nodes have pruned.
type SetWeight struct {
	Set    wire.Hash32
	Weight uint64
}

// InsertSetWeight stores a weight in the place of the oldest.
func (q queries) InsertSetWeight(ctx context.Context, w SetWeight) error {
	return store.Exec(ctx, q, statement("insert_set_weight"), w.Set, w.Weight, MaxSetWeights)
}

// SetWeights reads all, the oldest first.
func (q queries) SetWeights(ctx context.Context) ([]SetWeight, error) {
	return store.Query[SetWeight](ctx, q, statement("set_weights")).All()
}
