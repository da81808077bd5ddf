package db

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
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
		`INSERT INTO server (seed, pow_challenge, schedule) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`,
		offer.Key.Seed(), offer.PowChallenge, schedule)
	if err != nil {
		return Server{}, fmt.Errorf("write server identity: %w", err)
	}
	var seed []byte
	var stored string
	var s Server
	if err := db.QueryRow(ctx, `SELECT seed, pow_challenge, schedule FROM server`).Scan(&seed, &s.PowChallenge,
		&stored); err != nil {
		return Server{}, fmt.Errorf("read server identity: %w", err)
	}
	if stored != schedule {
		return Server{}, fmt.Errorf("%w: it has %s, expected %s", ErrSchedule, stored, schedule)
	}
	s.Key = ed25519.NewKeyFromSeed(seed)
	return s, nil
}

// SaveProof stores the proof of a finished round. A repeat changes nothing.
func SaveProof(ctx context.Context, db *store.DB, term lease.Leadership, round uint32, r *poet.ProofRecord) error {
	err := fenced(ctx, db, term, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx,
			`INSERT INTO proofs (round, record, root, leaves) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`,
			int64(round), r.Encode(), r.Proof.Root, int64(r.Proof.LeafCount))
		return err
	})
	if err != nil {
		return fmt.Errorf("save proof of round %d: %w", round, err)
	}
	return nil
}

// Proof returns the proof of a round; ok is false if there is none.
func Proof(ctx context.Context, db *store.DB, round uint32) (r poet.ProofRecord, ok bool, err error) {
	var raw []byte
	err = db.QueryRow(ctx, `SELECT record FROM proofs WHERE round = $1`, int64(round)).Scan(&raw)
	if store.NotFound(err) {
		return r, false, nil
	}
	if err == nil {
		r, err = poet.DecodeProofRecord(raw)
	}
	if err != nil {
		return r, false, fmt.Errorf("read proof of round %d: %w", round, err)
	}
	return r, true, nil
}

// Roots returns the roots of the two newest proofs, newest first.
func Roots(ctx context.Context, db *store.DB) ([][]byte, error) {
	rows, err := db.Query(ctx, `SELECT root FROM proofs ORDER BY round DESC LIMIT 2`)
	if err != nil {
		return nil, fmt.Errorf("read roots: %w", err)
	}
	out, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	if err != nil {
		return nil, fmt.Errorf("read roots: %w", err)
	}
	return out, nil
}
