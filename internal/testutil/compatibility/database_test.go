//go:build history

package compatibility

import (
	"context"
	"io/fs"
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
		if len(parts) > 0 {
			schemas = append(schemas, store.Schema{Name: s.Name, Parts: parts})
		}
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
