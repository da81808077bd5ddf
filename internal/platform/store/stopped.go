package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// checkMigratable checks all schemas before the first one is migrated, so that a refusal changes nothing.
func checkMigratable(ctx context.Context, conn *pgx.Conn, schemas []Schema) error {
	anyNeedsStop := false
	for _, s := range schemas {
		if !validName(s.Name) {
			return fmt.Errorf("schema name %q: expected lower-case letters, digits and _", s.Name)
		}
		needsStop, err := s.needsStop(ctx, conn)
		if err != nil {
			return fmt.Errorf("migrate schema %s: %w", s.Name, err)
		}
		anyNeedsStop = anyNeedsStop || needsStop
	}
	if !anyNeedsStop {
		return nil
	}
	return requireStopped(ctx, conn, schemas)
}

// excludeServicesTx keeps the services of all schemas away from a migration of s. Each process reads
// schema_version when it starts. So it either is connected already, or waits for the lock and then refuses the schema.
func (s Schema) excludeServicesTx(ctx context.Context, tx pgx.Tx, all []Schema) error {
	needsStop, err := s.needsStop(ctx, tx)
	if err != nil || !needsStop {
		return err
	}
	if _, err := tx.Exec(ctx, "LOCK TABLE "+pgx.Identifier{s.Name, "schema_version"}.Sanitize()); err != nil {
		return err
	}
	return requireStopped(ctx, tx, all)
}

// needsStop reports whether the schema exists, and lacks a migration.
func (s Schema) needsStop(ctx context.Context, db Querier) (bool, error) {
	exists, err := Query[bool](ctx, db, statement("has_version_table"), s.Name).One()
	if err != nil || !exists {
		return false, err
	}
	pending, err := s.pending(ctx, db)
	return len(pending) > 0, err
}

// requireStopped returns ErrServicesRunning if any service has a session in the database.
func requireStopped(ctx context.Context, db Querier, schemas []Schema) error {
	connected, err := Query[string](ctx, db, statement("connected_services"), namesOf(schemas)).All()
	if err != nil {
		return err
	}
	if len(connected) > 0 {
		return fmt.Errorf("%w (connected: %q)", ErrServicesRunning, connected)
	}
	return nil
}
