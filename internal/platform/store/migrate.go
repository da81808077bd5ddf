package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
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
	//
	// Older programs continue to run after a migration, unless its first line is
	// "-- compatible from: NNNN": then those that do not know NNNN exit. A migration that is
	// incompatible with all older programs has its own number there.
	Files fs.FS
}

// Errors of Check and Migrate.
var (
	// ErrSchemaTooOld: run `smeshery node migrate`.
	ErrSchemaTooOld = errors.New("the database schema is older than this program; run smeshery node migrate")
	// ErrSchemaTooNew: a newer release has migrated the schema incompatibly.
	ErrSchemaTooNew = errors.New("the database schema is too new for this program; use the newer release")
	// ErrMigrationEdited: a migration file was changed after it was applied, as unpublished versions do.
	ErrMigrationEdited = errors.New("another version of Smeshery, such as 0.3.0, has created this database from a " +
		"different migration, so it is left unchanged; " + version.WayForward)
	// ErrServicesRunning: a migration excludes the release whose services are connected.
	ErrServicesRunning = errors.New("this migration cannot run beside the earlier release; stop all its services")
)

type migration struct {
	version int
	name    string
	sql     string
	sum     string
	// oldest is the version that programs must know to run after this migration.
	oldest int
}

var (
	migrationName  = regexp.MustCompile(`^(\d{4})_([a-z0-9_]+)\.up\.sql$`)
	compatibleFrom = regexp.MustCompile(`^-- compatible from: (\d{4})\n`)
)

// migrations reads and validates the files of a part.
func (p Part) migrations() ([]migration, error) {
	entries, err := fs.ReadDir(p.Files, ".")
	if err != nil {
		return nil, fmt.Errorf("migrations of %s: %w", p.Name, err)
	}
	var out []migration
	oldest := 1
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
		if from := compatibleFrom.FindSubmatch(b); from != nil {
			n, _ := strconv.Atoi(string(from[1]))
			if n < oldest || n > number {
				return nil, fmt.Errorf("migrations of %s: %s is compatible from %04d, expected %04d to %04d",
					p.Name, e.Name(), n, oldest, number)
			}
			oldest = n
		}
		sum := sha256.Sum256(b)
		out = append(out, migration{
			version: number, name: m[2], sql: string(b), sum: hex.EncodeToString(sum[:]), oldest: oldest,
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
COMMENT ON COLUMN schema_version.oldest IS 'The version that programs must know to run beside this one.';`

// Migrate applies missing migrations, in one transaction per schema, and creates the roles.
// The login of url must have the permissions to create schemas and roles, unless they exist.
// Concurrent calls wait for each other. Newer schemas that are compatible with this program
// are not changed.
//
// If a migration excludes the release that the database has, and services are connected, the
// error is ErrServicesRunning.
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

// migrateInTurn waits only briefly for tables that are in use, and retries until ctx ends. Their writers wait behind
// a migration, so that otherwise the open transaction of any reader would stop them.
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
		// A migration of several tables can also deadlock with a service that uses them in another order.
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
	newer := false
	for _, part := range s.Parts {
		c, err := part.compare(ctx, tx, s.Name)
		if err != nil {
			return err
		}
		newer = newer || c.newer
		for _, m := range c.pending {
			if err := m.apply(ctx, tx, part.Name); err != nil {
				return err
			}
		}
	}
	if newer {
		return nil // the newer release may have other append-only tables
	}
	_, err := tx.Exec(ctx, s.grants())
	return err
}

// apply first waits for backups at a lock for which no service waits.
func (m migration) apply(ctx context.Context, tx pgx.Tx, part string) error {
	if err := LockSchemasTx(ctx, tx); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, m.sql); err != nil {
		return fmt.Errorf("%s %04d_%s: %w", part, m.version, m.name, err)
	}
	_, err := tx.Exec(ctx, statement("insert_version"), pgx.StrictNamedArgs{
		"part": part, "version": m.version, "name": m.name, "sum": m.sum, "oldest": m.oldest,
	})
	return err
}

// comparison is the difference between a part in the database and in this program.
type comparison struct {
	// pending are the migrations that are not applied.
	pending []migration
	// newer is set if there are applied migrations that this program does not know, but is
	// compatible with.
	newer bool
}

// compare compares the files of a part with the applied migrations of a schema.
func (p Part) compare(ctx context.Context, db Querier, schema string) (comparison, error) {
	files, err := p.migrations()
	if err != nil {
		return comparison{}, err
	}
	table := pgx.Identifier{schema, "schema_version"}.Sanitize()
	type row struct {
		Sum    string
		Oldest int
	}
	applied, err := Query[row](ctx, db, "SELECT sum, oldest FROM "+table+" WHERE part = $1 ORDER BY version",
		p.Name).All()
	if err != nil {
		return comparison{}, err
	}
	for i, m := range applied[:min(len(applied), len(files))] {
		if files[i].sum != m.Sum {
			return comparison{}, fmt.Errorf("%s %04d_%s: %w",
				p.Name, files[i].version, files[i].name, ErrMigrationEdited)
		}
	}
	if len(applied) <= len(files) {
		return comparison{pending: slices.Clip(files[len(applied):])}, nil
	}
	oldest := slices.MaxFunc(applied, func(a, b row) int { return a.Oldest - b.Oldest }).Oldest
	if oldest > len(files) {
		return comparison{}, fmt.Errorf("%s is at %04d, compatible from %04d, and this program knows %04d: %w",
			p.Name, len(applied), oldest, len(files), ErrSchemaTooNew)
	}
	return comparison{newer: true}, nil
}

// Check returns an error unless the schema has all migrations of this program, and no
// incompatible newer ones. Services call it at start.
func Check(ctx context.Context, db *DB, s Schema) error {
	_, err := Newer(ctx, db, s)
	return err
}

// Newer checks schemas, and returns the names of those that a newer release has migrated.
func Newer(ctx context.Context, db Querier, schemas ...Schema) (names []string, err error) {
	for _, s := range schemas {
		newer, err := s.check(ctx, db)
		if err != nil {
			return nil, fmt.Errorf("schema %s: %w", s.Name, err)
		}
		if newer {
			names = append(names, s.Name)
		}
	}
	return names, nil
}

func (s Schema) check(ctx context.Context, db Querier) (newer bool, err error) {
	for _, part := range s.Parts {
		c, err := part.compare(ctx, db, s.Name)
		switch Code(err) {
		case "42P01", "3F000": // no such table or schema
			return false, ErrSchemaTooOld
		}
		switch {
		case err != nil:
			return false, err
		case len(c.pending) > 0:
			return false, fmt.Errorf("%s lacks %04d_%s: %w", part.Name, c.pending[0].version, c.pending[0].name,
				ErrSchemaTooOld)
		}
		newer = newer || c.newer
	}
	return newer, nil
}
