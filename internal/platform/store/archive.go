package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// ArchiveTx renames a schema to archive, and creates it again with empty tables. Tables for which
// keep returns true are moved to the new schema with their rows and triggers. No rows are
// copied, so that the duration does not depend on their number. tx must have the role that
// migrates and hold LockSchemasTx, and no service may use the schema.
func (s Schema) ArchiveTx(ctx context.Context, tx pgx.Tx, archive string, keep func(table string) bool) error {
	if !validName(archive) {
		return fmt.Errorf("schema name %q: expected lower-case letters, digits and _", archive)
	}
	if err := s.archiveTx(ctx, tx, archive, keep); err != nil {
		return fmt.Errorf("archive schema %s: %w", s.Name, err)
	}
	return nil
}

// archiveTx renames the schema to archive, creates it anew, and moves the tables that keep selects back into it.
func (s Schema) archiveTx(ctx context.Context, tx pgx.Tx, archive string, keep func(table string) bool) error {
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+s.Name); err != nil {
		return err
	}
	// The kept tables must have the same version as the new ones.
	if err := Check(ctx, tx, s); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, "ALTER SCHEMA "+s.Name+" RENAME TO "+archive); err != nil {
		return err
	}
	if err := s.migrate(ctx, tx); err != nil {
		return err
	}
	tables, err := Query[string](ctx, tx,
		statement("archived_tables"), archive).All()
	if err != nil {
		return err
	}
	for _, table := range tables {
		if table == "schema_version" || !keep(table) {
			continue
		}
		name := pgx.Identifier{table}.Sanitize()
		sql := fmt.Sprintf("DROP TABLE %[1]s.%[2]s; ALTER TABLE %[3]s.%[2]s SET SCHEMA %[1]s", s.Name, name, archive)
		if _, err := tx.Exec(ctx, sql); err != nil {
			return fmt.Errorf("move table %s: %w", table, err)
		}
	}
	if err := s.moveEnumsTx(ctx, tx, archive); err != nil {
		return err
	}
	return s.moveTriggersTx(ctx, tx, archive)
}

// moveEnumsTx moves the enums that the kept tables use: otherwise dropping the archive would drop their columns. It
// fails if a table that is not kept uses the same enum.
func (s Schema) moveEnumsTx(ctx context.Context, tx pgx.Tx, archive string) error {
	enums, err := Query[string](ctx, tx, statement("column_enums"), s.Name, archive).All()
	if err != nil {
		return err
	}
	for _, enum := range enums {
		name := pgx.Identifier{enum}.Sanitize()
		sql := fmt.Sprintf("DROP TYPE %[1]s.%[2]s; ALTER TYPE %[3]s.%[2]s SET SCHEMA %[1]s", s.Name, name, archive)
		if _, err := tx.Exec(ctx, sql); err != nil {
			return fmt.Errorf("move enum %s: %w", enum, err)
		}
	}
	return nil
}

// moveTriggersTx moves the functions of the kept tables' triggers: otherwise dropping the
// archive would drop the triggers.
func (s Schema) moveTriggersTx(ctx context.Context, tx pgx.Tx, archive string) error {
	functions, err := Query[string](ctx, tx, statement("trigger_functions"), s.Name, archive).All()
	if err != nil {
		return err
	}
	for _, f := range functions {
		name := pgx.Identifier{f}.Sanitize()
		sql := fmt.Sprintf("DROP FUNCTION %[1]s.%[2]s(); ALTER FUNCTION %[3]s.%[2]s() SET SCHEMA %[1]s",
			s.Name, name, archive)
		if _, err := tx.Exec(ctx, sql); err != nil {
			return fmt.Errorf("move function %s: %w", f, err)
		}
	}
	return nil
}
