package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Register stores registrations of an open round. accepted reports for each whether the
// round has exactly this one: an identity that registered another challenge before
// keeps that. fresh counts the new ones. newcomers are those of the keys that have neither an ATX
// nor a certificate. The error is ErrClosed for a closed round.
func Register(
	ctx context.Context, db *store.DB, round uint32, list []poet.Registration, newcomers []wire.NodeID,
) (accepted []bool, fresh int, err error) {
	accepted = make([]bool, len(list))
	err = store.RetryTx(ctx, db, func(tx pgx.Tx) error {
		var open int
		err := tx.QueryRow(ctx, statement("register"), round,
			slicesx.Map(list, func(r *poet.Registration) []byte { return r.NodeID[:] }),
			slicesx.Map(list, func(r *poet.Registration) []byte { return r.Challenge[:] }),
			newcomers).Scan(&open, &fresh)
		if err != nil {
			return err
		}
		if open == 0 {
			return ErrClosed
		}
		if fresh == len(list) {
			for i := range accepted {
				accepted[i] = true
			}
			return nil
		}
		// Some identities were registered before, so we compare their stored challenges with these.
		return readBack(ctx, tx, round, list, accepted)
	})
	if err != nil {
		return nil, 0, fmt.Errorf("register for round %d: %w", round, err)
	}
	return accepted, fresh, nil
}

func readBack(ctx context.Context, tx pgx.Tx, round uint32, list []poet.Registration, accepted []bool) error {
	stored, err := store.Map[[32]byte, [32]byte](ctx, tx, statement("challenges_of"),
		round, slicesx.Map(list, func(r *poet.Registration) []byte { return r.NodeID[:] }))
	for i := range list {
		challenge, ok := stored[list[i].NodeID]
		accepted[i] = ok && challenge == list[i].Challenge
	}
	return err
}

// Members returns the number of registrations of a round.
func Members(ctx context.Context, db *store.DB, round uint32) (uint64, error) {
	return store.Query[uint64](ctx, db, statement("count_members"), round).One()
}

// Newcomers returns how many keys with neither an ATX nor a certificate a round has accepted, at all front ends.
func Newcomers(ctx context.Context, db *store.DB, round uint32) (uint64, error) {
	return store.Query[uint64](ctx, db, statement("count_newcomers"), round).One()
}
