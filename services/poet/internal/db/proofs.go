package db

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// ErrSchedule means that the rounds in the database have another calendar.
var ErrSchedule = errors.New("the database belongs to a PoET with another schedule")

// Server is the identity of a PoET.
type Server struct {
	Key          ed25519.PrivateKey
	PowChallenge []byte
}

// Claim returns the identity of the PoET. The first call stores offer and schedule; later
// ones return what is stored, or ErrSchedule if schedule differs.
func Claim(ctx context.Context, db *store.DB, offer Server, schedule string) (Server, error) {
	_, err := db.Exec(ctx,
		statement("insert_server"),
		offer.Key.Seed(), offer.PowChallenge, schedule)
	if err != nil {
		return Server{}, fmt.Errorf("write server identity: %w", err)
	}
	var seed []byte
	var stored string
	var s Server
	if err := db.QueryRow(ctx, statement("server")).Scan(&seed, &s.PowChallenge,
		&stored); err != nil {
		return Server{}, fmt.Errorf("read server identity: %w", err)
	}
	if stored != schedule {
		return Server{}, fmt.Errorf("%w: it has %s, expected %s", ErrSchedule, stored, schedule)
	}
	s.Key = ed25519.NewKeyFromSeed(seed)
	return s, nil
}

// PieceSize is the length of the pieces of a proof. With 3 million members it has 141 MB.
const PieceSize = 1 << 20

// SaveProof stores the response for a finished round: a proof without members, and the round's members. A repeat
// changes nothing.
func SaveProof(ctx context.Context, db *store.DB, term lease.Leadership, round uint32, proof *rest.Proof) error {
	w := &pieceWriter{save: func(sql string, args ...any) error {
		return fenced(ctx, db, term, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, sql, append([]any{int64(round)}, args...)...)
			return err
		})
	}}
	if err := w.writeProof(proof, Challenges(ctx, db, round)); err != nil {
		return fmt.Errorf("save proof of round %d: %w", round, err)
	}
	return nil
}

// pieceWriter stores each piece in a transaction of its own, so that none holds the lease's row for long.
type pieceWriter struct {
	save    func(sql string, args ...any) error
	pending []byte
	size    int64
}

// writeProof stores all pieces, and then the row that makes the proof visible.
func (w *pieceWriter) writeProof(proof *rest.Proof, members iter.Seq2[poet.Node, error]) error {
	if err := proof.Write(w, members); err != nil {
		return err
	}
	if err := w.flush(len(w.pending)); err != nil {
		return err
	}
	return w.save(statement("save_proof"), w.size, proof.Proof.Root, int64(proof.Proof.LeafCount))
}

// Write implements io.Writer.
func (w *pieceWriter) Write(p []byte) (int, error) {
	w.pending = append(w.pending, p...)
	for len(w.pending) > PieceSize {
		if err := w.flush(PieceSize); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (w *pieceWriter) flush(n int) error {
	err := w.save(statement("save_piece"), w.size, w.pending[:n])
	w.size += int64(n)
	w.pending = slices.Delete(w.pending, 0, n)
	return err
}

// ProofSize returns the length of the response for a round; 0 if it has no proof.
func ProofSize(ctx context.Context, db *store.DB, round uint32) (int64, error) {
	return store.Query[int64](ctx, db, statement("proof_size"), round).OrZero()
}

// ProofPiece returns the piece of that response which starts at a multiple of PieceSize.
func ProofPiece(ctx context.Context, db *store.DB, round uint32, start int64) ([]byte, error) {
	return store.Query[[]byte](ctx, db, statement("proof_piece"), round, start).One()
}

// Roots returns the roots of the two newest proofs, newest first.
func Roots(ctx context.Context, db *store.DB) ([][]byte, error) {
	return store.Query[[]byte](ctx, db, statement("roots")).All()
}
