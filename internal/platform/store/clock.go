package store

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// migrateClock creates the schema clock, which the migrations of all services refer to.
//
// It is no Schema, because it has no writer.
func migrateClock(ctx context.Context, conn *pgx.Conn) error {
	return InTx(ctx, conn, func(tx pgx.Tx) error {
		if err := LockMigrationsTx(ctx, tx); err != nil {
			return err
		}
		exists, err := Query[bool](ctx, tx, statement("has_clock")).One()
		if err != nil {
			return err
		}
		if !exists {
			if err := Exec(ctx, tx, statement("create_clock")); err != nil {
				return err
			}
		}
		// A dump that was restored without its privileges gets them back, as in the other schemas.
		return Exec(ctx, tx, statement("grant_clock"))
	})
}
