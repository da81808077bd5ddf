package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// LockSchemasTx excludes other migrations and recoveries until the transaction ends. tx must have the role that
// migrates: others cannot even name the table, whereas every login could take an advisory lock.
func LockSchemasTx(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, "LOCK TABLE migration.lock"); err != nil {
		return fmt.Errorf("lock schemas: %w", err)
	}
	return nil
}

// LockMigrationsTx is LockSchemasTx without the wait for pg_dump, which has a shared lock on each table for hours. So a
// migration that changes no table, as for new passwords, runs beside a backup.
func LockMigrationsTx(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, "LOCK TABLE migration.lock IN EXCLUSIVE MODE"); err != nil {
		return fmt.Errorf("lock migrations: %w", err)
	}
	return nil
}

// migrateLocks creates the lock of LockSchemasTx, and refuses DDL of services.
func migrateLocks(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, createLockSQL); err != nil {
		return err
	}
	return InTx(ctx, conn, func(tx pgx.Tx) error {
		if err := LockMigrationsTx(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, refuseDDLSQL)
		return err
	})
}

// createLockSQL ignores that a concurrent migration has created both.
const createLockSQL = `
DO $do$
BEGIN
	IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'migration') THEN
		CREATE SCHEMA migration;
		CREATE TABLE migration.lock ();
	END IF;
EXCEPTION WHEN duplicate_schema OR unique_violation THEN NULL;
END
$do$`

// refuseDDLSQL stops statements such as CREATE RULE, which request an exclusive lock on a table before Postgres
// checks permissions: while one waits, so do all writers of the table. Only superusers may create event triggers.
const refuseDDLSQL = `
DO $do$
BEGIN
	IF NOT EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'smeshery_refuse_ddl') THEN
		CREATE OR REPLACE FUNCTION migration.refuse_ddl() RETURNS event_trigger
		LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
		BEGIN
			IF pg_has_role(session_user, to_regrole('` + ReaderRole + `'), 'MEMBER')
				AND NOT pg_has_role(session_user,
					(SELECT nspowner FROM pg_namespace WHERE nspname = 'migration'), 'MEMBER') THEN
				RAISE insufficient_privilege USING MESSAGE = 'permission denied: services do not change schemas';
			END IF;
		END
		$$;
		CREATE EVENT TRIGGER smeshery_refuse_ddl ON ddl_command_start EXECUTE FUNCTION migration.refuse_ddl();
	END IF;
EXCEPTION WHEN insufficient_privilege THEN NULL;
END
$do$`
