package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// Schema describes the Postgres schema of a service.
type Schema struct {
	// Name of the Postgres schema.
	Name string
	// Parts are migrated in this order.
	Parts []Part
	// AppendOnly are tables without permissions to update or delete rows.
	AppendOnly []string
}

// Part is a set of tables with its own migrations. It belongs to the service, or to a library
// such as the outbox. Its SQL does not name the schema.
type Part struct {
	// Name is unique within the schema.
	Name string
	// Files has the migrations NNNN_name.up.sql, numbered from 0001 without gaps.
	Files fs.FS
	// Grants gives the roles $reader and $writer permissions outside of the schema, after every migration; optional.
	Grants string
}

// Errors of Check and Migrate.
var (
	// ErrSchemaTooOld: run `smeshery node migrate`.
	ErrSchemaTooOld = errors.New("the database schema is older than this program; run smeshery node migrate")
	// ErrSchemaTooNew: a newer release has migrated the database.
	ErrSchemaTooNew = errors.New("the database schema is too new for this program; use the newer release")
	// ErrMigrationEdited: a migration file was changed after it was applied, as unpublished versions do.
	ErrMigrationEdited = errors.New("this database was created with a different migration by another Smeshery " +
		"version, such as 0.3.0, so it is left unchanged; " + version.WayForward)
	// ErrServicesRunning: a migration is pending, and services are connected.
	ErrServicesRunning = errors.New(
		"a migration cannot run while the earlier release is running; stop all its services")
)

type migration struct {
	part    string
	version int
	name    string
	sql     string
	sum     string
}

var migrationName = regexp.MustCompile(`^(\d{4})_([a-z0-9_]+)\.up\.sql$`)

func (m migration) String() string { return fmt.Sprintf("%s %04d_%s", m.part, m.version, m.name) }

// migrations reads and validates the files of a part.
func (p Part) migrations() ([]migration, error) {
	entries, err := fs.ReadDir(p.Files, ".")
	if err != nil {
		return nil, fmt.Errorf("migrations of %s: %w", p.Name, err)
	}
	var out []migration
	for _, e := range entries {
		m := migrationName.FindStringSubmatch(e.Name())
		if m == nil {
			continue
		}
		b, err := fs.ReadFile(p.Files, e.Name())
		if err != nil {
			return nil, fmt.Errorf("migrations of %s: %w", p.Name, err)
		}
		number, _ := strconv.Atoi(m[1])
		if number != len(out)+1 {
			return nil, fmt.Errorf("migrations of %s: got %s, expected %04d", p.Name, e.Name(), len(out)+1)
		}
		sum := sha256.Sum256(b)
		out = append(out, migration{
			part: p.Name, version: number, name: m[2], sql: string(b), sum: hex.EncodeToString(sum[:]),
		})
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("migrations of %s: no NNNN_name.up.sql files", p.Name)
	}
	return out, nil
}

const versionTable = `
CREATE TABLE IF NOT EXISTS schema_version (
	part       text        NOT NULL,
	version    integer     NOT NULL CHECK (version > 0),
	name       text        NOT NULL,
	sum        text        NOT NULL,
	applied_at timestamptz NOT NULL DEFAULT now(),
	oldest     integer     NOT NULL,
	PRIMARY KEY (part, version)
);
COMMENT ON TABLE schema_version IS 'Migrations that were applied; written by smeshery node migrate only.';
COMMENT ON COLUMN schema_version.oldest IS 'The same as version. Release 0.4.0 refuses a schema by this column.';`

// Migrate applies missing migrations, in one transaction per schema, and creates the roles.
// The login of url must have the permissions to create schemas and roles, unless they exist.
// Concurrent calls wait for each other.
//
// It changes nothing if the error is ErrSchemaTooNew or ErrMigrationEdited. If a schema that exists lacks a migration,
// and services are connected, the error is ErrServicesRunning.
func Migrate(ctx context.Context, url string, schemas ...Schema) error {
	conn, err := Connect(ctx, url)
	if err != nil {
		return fmt.Errorf("migrate: %w", err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	if err := checkMigratable(ctx, conn, schemas); err != nil {
		return err
	}
	if err := migrateLocks(ctx, conn); err != nil {
		return fmt.Errorf("migrate: %w", err)
	}
	if err := migrateClock(ctx, conn); err != nil {
		return fmt.Errorf("migrate schema clock: %w", err)
	}
	for _, s := range schemas {
		if err := migrateRoles(ctx, conn, s); err != nil {
			return fmt.Errorf("roles of schema %s: %w", s.Name, err)
		}
		if err := s.migrateInTurn(ctx, conn, schemas); err != nil {
			return fmt.Errorf("migrate schema %s: %w", s.Name, err)
		}
	}
	return nil
}

// busyPause is the pause of a migration that found a table in use.
const busyPause = 2 * time.Second

// lockNotAvailable is the SQLSTATE of a statement that has waited for lock_timeout.
const lockNotAvailable = "55P03"

// migrateInTurn waits only briefly for tables that are in use, and retries until ctx ends. All other readers wait
// behind a migration, so that otherwise the open transaction of one reader would stop them.
func (s Schema) migrateInTurn(ctx context.Context, conn *pgx.Conn, all []Schema) error {
	for {
		err := InTx(ctx, conn, func(tx pgx.Tx) error {
			if err := LockMigrationsTx(ctx, tx); err != nil {
				return err
			}
			// Longer than deadlock_timeout, after which autovacuum gives way.
			if _, err := tx.Exec(ctx, "SET LOCAL lock_timeout = '1200ms'"); err != nil {
				return err
			}
			if err := s.excludeServicesTx(ctx, tx, all); err != nil {
				return err
			}
			return s.migrate(ctx, tx)
		})
		// A migration of several tables can also deadlock with a reader that uses them in another order.
		inUse := Code(err) == lockNotAvailable || Retryable(err)
		if !inUse || actor.Sleep(ctx, busyPause) != nil {
			return err
		}
	}
}

// migrate applies the pending migrations of all parts, and grants the permissions on their tables.
func (s Schema) migrate(ctx context.Context, tx pgx.Tx) error {
	name := pgx.Identifier{s.Name}.Sanitize()
	setup := "CREATE SCHEMA IF NOT EXISTS " + name + ";" +
		"SET LOCAL search_path = " + name + ";" +
		"SET LOCAL client_min_messages = warning;" + versionTable
	if _, err := tx.Exec(ctx, setup); err != nil {
		return err
	}
	pending, err := s.pending(ctx, tx)
	if err != nil {
		return err
	}
	for _, m := range pending {
		if err := m.apply(ctx, tx); err != nil {
			return err
		}
	}
	_, err = tx.Exec(ctx, s.grants())
	return err
}

// apply first waits for backups at a lock for which no service waits.
func (m migration) apply(ctx context.Context, tx pgx.Tx) error {
	if err := LockSchemasTx(ctx, tx); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, m.sql); err != nil {
		return fmt.Errorf("%s: %w", m, err)
	}
	_, err := tx.Exec(ctx, statement("insert_version"), pgx.StrictNamedArgs{
		"part": m.part, "version": m.version, "name": m.name, "sum": m.sum,
	})
	return err
}
