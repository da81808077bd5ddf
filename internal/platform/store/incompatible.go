package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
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

// excludeServicesTx keeps the services of all schemas away from an incompatible migration of s. Each process reads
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

// needsStop reports whether a pending migration excludes the release that has migrated the schema last.
func (s Schema) needsStop(ctx context.Context, db Querier) (bool, error) {
	exists, err := Query[bool](ctx, db, statement("has_version_table"), s.Name).One()
	if err != nil || !exists {
		return false, err
	}
	for _, part := range s.Parts {
		c, err := part.compare(ctx, db, s.Name)
		if err != nil {
			return false, err
		}
		if len(c.pending) == 0 {
			continue
		}
		applied := c.pending[0].version - 1
		// A program must know this version to run after the last pending migration.
		required := c.pending[len(c.pending)-1].oldest
		if applied > 0 && applied < required { // no running release uses a part that is new
			return true, nil
		}
	}
	return false, nil
}

// requireStopped returns ErrServicesRunning if any service has a session in the database.
func requireStopped(ctx context.Context, db Querier, schemas []Schema) error {
	names := slicesx.Map(schemas, func(s *Schema) string { return s.Name })
	connected, err := Query[string](ctx, db, statement("connected_services"), names).All()
	if err != nil {
		return err
	}
	if len(connected) > 0 {
		return fmt.Errorf("%w (connected: %q)", ErrServicesRunning, connected)
	}
	return nil
}
