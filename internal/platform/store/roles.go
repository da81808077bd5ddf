package store

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
)

// ReaderRole may read all tables of all services.
const ReaderRole = "smeshery_reader"

// WriterRole returns the only role that may write the tables of a schema. It is also the login
// of the service.
func WriterRole(schema string) string { return "smeshery_" + schema }

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,40}$`)

// validName reports whether a schema name needs no quoting.
func validName(s string) bool { return namePattern.MatchString(s) }

// CreateRoles creates the roles of some schemas, which a dump lacks, and no table.
func CreateRoles(ctx context.Context, url string, schemas ...Schema) error {
	conn, err := Connect(ctx, url)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	for _, s := range schemas {
		if err := migrateRoles(ctx, conn, s); err != nil {
			return fmt.Errorf("roles of schema %s: %w", s.Name, err)
		}
	}
	return nil
}

// migrateRoles creates the roles of a schema. Roles are shared by all databases of a server, so
// that concurrent migrations may create the same ones: it ignores existing roles, and retries
// after "tuple concurrently updated".
func migrateRoles(ctx context.Context, conn *pgx.Conn, s Schema) error {
	sql := strings.NewReplacer("$reader", ReaderRole, "$writer", WriterRole(s.Name)).Replace(rolesSQL)
	var err error
	for range retries {
		_, err = conn.Exec(ctx, sql)
		if Code(err) != "XX000" {
			break
		}
	}
	return err
}

const rolesSQL = `
DO $do$
BEGIN
	IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '$reader') THEN
		BEGIN
			CREATE ROLE $reader LOGIN;
		EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL;
		END;
	END IF;
	IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '$writer') THEN
		BEGIN
			CREATE ROLE $writer LOGIN;
		EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL;
		END;
	END IF;
	IF NOT pg_has_role('$writer', '$reader', 'MEMBER') THEN
		BEGIN
			GRANT $reader TO $writer;
		EXCEPTION WHEN unique_violation THEN NULL;
		END;
	END IF;
	-- For the owner's commands, such as an import; optional, because another role may have
	-- created these.
	IF NOT pg_has_role('$writer', 'USAGE') THEN
		BEGIN
			GRANT $writer TO CURRENT_USER;
		EXCEPTION WHEN insufficient_privilege OR unique_violation THEN NULL;
		END;
	END IF;
	-- For metrics; optional, because the migrator may lack the permission.
	IF NOT pg_has_role('$reader', 'pg_read_all_stats', 'MEMBER') THEN
		BEGIN
			GRANT pg_read_all_stats TO $reader;
		EXCEPTION WHEN insufficient_privilege OR unique_violation THEN NULL;
		END;
	END IF;
END
$do$`

// grants returns the permissions of writer and reader; other roles have none. The tables
// belong to the role that migrates, so that services cannot alter them, drop triggers or change
// permissions. It runs after every migration.
func (s Schema) grants() string {
	names := strings.NewReplacer("$schema", s.Name, "$reader", ReaderRole, "$writer", WriterRole(s.Name))
	sql := names.Replace(`
REVOKE ALL ON SCHEMA $schema FROM PUBLIC;
GRANT USAGE ON SCHEMA $schema TO $reader, $writer;
GRANT SELECT ON ALL TABLES IN SCHEMA $schema TO $reader;
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA $schema TO $writer;
GRANT USAGE, SELECT ON ALL SEQUENCES IN SCHEMA $schema TO $writer;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA $schema TO $reader, $writer;
REVOKE INSERT, UPDATE, DELETE ON schema_version FROM $writer;`)
	for _, part := range s.Parts {
		sql += names.Replace(part.Grants)
	}
	for _, table := range s.AppendOnly {
		sql += "\nREVOKE UPDATE, DELETE ON " + pgx.Identifier{table}.Sanitize() + " FROM " + WriterRole(s.Name) + ";"
	}
	return sql
}
