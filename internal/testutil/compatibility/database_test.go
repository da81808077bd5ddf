//go:build history

package compatibility

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

const migrations = `\.up\.sql$`

func TestMigrations_ReleasedOnesAreUnchanged(t *testing.T) {
	last := released(t)
	for _, file := range find(t, last, migrations) {
		require.Equal(t, read(t, last, file), read(t, working, file), "%s is released; add another migration", file)
	}
}

// The last release runs on the new schema during an upgrade, and after a rollback.
func TestDatabase_ServesTheLastRelease(t *testing.T) {
	last, url := released(t), storetest.URL(t)
	schemas := releasedSchemas(t, last)
	require.NoError(t, store.Migrate(t.Context(), url, schemas...))
	before := databaseOf(t, url, last)
	require.NoError(t, store.Migrate(t.Context(), url, node.Schemas()...))
	requireCompatible(t, before, databaseOf(t, url, last))
	require.NoError(t, store.Migrate(t.Context(), url, schemas...), "the last release must still start")
}

func TestDatabase_FindsWhatBreaks(t *testing.T) {
	url := storetest.URL(t, node.Schemas()...)
	conn := connect(t, url)
	_, err := conn.Exec(t.Context(), "CREATE TABLE state.things (id integer, name text, size integer)")
	require.NoError(t, err)
	tree := fstest.MapFS{"services/state/sql/things.sql": {Data: []byte(`
-- name: named
SELECT name FROM things WHERE id = @id
-- name: positional
SELECT size FROM things WHERE id = $1
-- name: unaffected
SELECT id FROM things WHERE ARRAY[id] <@ @ids
-- name: count
SELECT count(*) FROM things
-- name: clear
DELETE FROM things`)}, "app": {Mode: fs.ModeDir}, "internal": {Mode: fs.ModeDir}}
	before := databaseOf(t, url, tree)
	_, err = conn.Exec(t.Context(), "ALTER TABLE state.things DROP name, ALTER size TYPE bigint, ADD tag text NOT NULL")
	require.NoError(t, err)
	require.Equal(t, []string{
		"gone: statement named of services/state/sql, from types [23] to [25]",
		"gone: statement positional of services/state/sql, from types [23] to [23]",
		"newly required: column state.things.tag",
	}, databaseOf(t, url, tree).breaks(before))
}

// An upgrade must not look like a restored backup, after which identities stop signing.
func TestDatabase_UpgradeKeepsItsPlace(t *testing.T) {
	url := storetest.URL(t)
	require.NoError(t, store.Migrate(t.Context(), url, releasedSchemas(t, released(t))...))
	conn := connect(t, url)
	before, err := store.Place(t.Context(), conn)
	require.NoError(t, err)
	require.NoError(t, store.Migrate(t.Context(), url, node.Schemas()...))
	after, err := store.Place(t.Context(), conn)
	require.NoError(t, err)
	require.Equal(t, before, after)
}

// A statement whose result has all columns of a table would forbid the next release to add one.
func TestStatements_AllowNewColumns(t *testing.T) {
	url := storetest.URL(t, node.Schemas()...)
	before := databaseOf(t, url, working)
	_, err := connect(t, url).Exec(t.Context(), `DO $$ DECLARE t record; BEGIN
		FOR t IN SELECT * FROM pg_tables WHERE schemaname !~ '^(pg_|information_schema)' LOOP
			EXECUTE format('ALTER TABLE %I.%I ADD of_the_next_release integer', t.schemaname, t.tablename);
		END LOOP;
	END $$`)
	require.NoError(t, err)
	requireCompatible(t, before, databaseOf(t, url, working))
}

// releasedSchemas returns the schemas with only those migrations that a tree has.
func releasedSchemas(t *testing.T, tree fs.FS) (schemas []store.Schema) {
	t.Helper()
	known := make(map[string]bool)
	for _, file := range find(t, tree, migrations) {
		known[read(t, tree, file)] = true
	}
	for _, s := range node.Schemas() {
		var parts []store.Part
		for _, part := range s.Parts {
			names, err := fs.Glob(part.Files, "*.up.sql")
			require.NoError(t, err)
			files := fstest.MapFS{}
			for _, name := range names {
				if text := read(t, part.Files, name); known[text] {
					files[name] = &fstest.MapFile{Data: []byte(text)}
				}
			}
			if len(files) > 0 {
				parts = append(parts, store.Part{Name: part.Name, Files: files})
			}
		}
		schemas = append(schemas, store.Schema{Name: s.Name, Parts: parts})
	}
	return schemas
}

func connect(t *testing.T, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// databaseOf offers the statements of a tree that the database can prepare, with the types of their parameters and
// results. It requires the columns that an INSERT must set.
func databaseOf(t *testing.T, url string, tree fs.FS) surface {
	t.Helper()
	conn, s := connect(t, url), newSurface()
	prepared, all := 0, 0
	for _, dir := range find(t, tree, `^(services|internal/(platform|domain))/.*/sql$`) {
		sub, err := fs.Sub(tree, path.Dir(dir))
		require.NoError(t, err)
		statements, err := store.LoadStatements(sub)
		require.NoError(t, err)
		_, err = conn.Exec(t.Context(), "SET search_path = "+schemaOf(dir))
		require.NoError(t, err)
		for name, text := range statements {
			all++
			// The server knows only $1 and so on, into which pgx turns each @name.
			text, _, err := pgx.NamedArgs{}.RewriteQuery(t.Context(), conn, text, nil)
			require.NoError(t, err)
			// This leaves out parts of statements, scripts, and statements for temporary tables.
			if d, err := conn.PgConn().Prepare(t.Context(), "", text, nil); err == nil {
				var results []uint32
				for _, field := range d.Fields {
					results = append(results, field.DataTypeOID)
				}
				s.offers[fmt.Sprintf("statement %s of %s, from types %v to %v", name, dir, d.ParamOIDs, results)] = true
				prepared++
			}
		}
	}
	t.Logf("%d of %d statements can be prepared", prepared, all)
	require.Greater(t, prepared, all*3/4)
	s.addColumns(t, conn)
	return s
}

// schemaOf returns the schema in which the statements of a directory run. Activation uses all shared tables.
func schemaOf(dir string) string {
	service := strings.Split(dir, "/")[1]
	if slices.ContainsFunc(node.Schemas(), func(s store.Schema) bool { return s.Name == service }) {
		return service
	}
	return "activation"
}

func (s surface) addColumns(t *testing.T, conn *pgx.Conn) {
	t.Helper()
	rows, err := conn.Query(t.Context(), `SELECT format('%s.%s', table_schema, table_name), column_name::text,
			is_nullable = 'NO' AND column_default IS NULL AND is_identity = 'NO' AND is_generated = 'NEVER'
		FROM information_schema.columns WHERE table_schema !~ '^(pg_|information_schema)'`)
	require.NoError(t, err)
	var table, column string
	var required bool
	_, err = pgx.ForEachRow(rows, []any{&table, &column, &required}, func() error {
		s.offers["table "+table] = true
		if required {
			s.requires["column "+table+"."+column] = "table " + table
		}
		return nil
	})
	require.NoError(t, err)
}
