package upgrade

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

// filesIn returns the hash and the time of the last write of each file whose path matches a pattern.
func filesIn(t *testing.T, pattern string, dirs ...string) map[string]string {
	t.Helper()
	matches := regexp.MustCompile(pattern).MatchString
	files := make(map[string]string)
	for _, dir := range dirs {
		require.NoError(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
			if !matches(path) {
				return nil
			}
			require.NoError(t, err)
			if info.Mode().IsRegular() {
				content, err := os.ReadFile(path)
				require.NoError(t, err)
				files[path] = fmt.Sprintf("%x %s", sha256.Sum256(content), info.ModTime())
			}
			return nil
		}))
	}
	require.NotEmpty(t, files, pattern)
	return files
}

// storedFiles returns the hash of each file of a stopped node, except for the files of Postgres, which contentsOf
// reads, and those that say how the last process has ended.
func storedFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	ofProcess := regexp.MustCompile(`^(postgres/|(LOCK|failure|stopped|smeshery\.log)$)`)
	hashes := make(map[string]string)
	for path, state := range filesIn(t, "", dir) {
		if name := strings.TrimPrefix(path, dir+"/"); !ofProcess.MatchString(name) {
			hashes[name], _, _ = strings.Cut(state, " ")
		}
	}
	require.Contains(t, hashes, "identities/signing/records")
	return hashes
}

// withDatabase starts the private Postgres of a stopped node for the time of a call.
func withDatabase(t *testing.T, dir string, use func(*pgx.Conn)) {
	t.Helper()
	server, err := postgres.Start(t.Context(), postgres.Config{Dir: filepath.Join(dir, postgres.Dir)})
	require.NoError(t, err)
	defer server.Stop(t.Context())
	conn, err := store.Connect(t.Context(), server.URL(server.Database()))
	require.NoError(t, err)
	defer conn.Close(t.Context())
	use(conn)
}

type column struct{ Table, Name, Type string }

// contents has the number of rows of each table, and a hash of the values of each column.
type contents struct {
	rows   map[string]int
	values map[column]string
}

func contentsOf(t *testing.T, dir string) contents {
	t.Helper()
	found := contents{rows: make(map[string]int), values: make(map[column]string)}
	withDatabase(t, dir, func(conn *pgx.Conn) {
		columns, err := store.Query[column](t.Context(), conn, `
			SELECT format('%I.%I', table_schema, table_name), quote_ident(column_name), udt_name::text
			FROM information_schema.columns
			JOIN information_schema.tables USING (table_schema, table_name)
			WHERE table_type = 'BASE TABLE'
				AND table_schema !~ '^(pg_|information_schema)'
				AND table_name <> 'schema_version'`).All()
		require.NoError(t, err)
		for _, c := range columns {
			var rows int
			var hash string
			require.NoError(t, conn.QueryRow(t.Context(), fmt.Sprintf(`
				SELECT count(*), md5(concat(array_agg(value ORDER BY value)))
				FROM (SELECT %s::text AS value FROM %s) AS texts`, c.Name, c.Table)).Scan(&rows, &hash))
			found.rows[c.Table] = rows
			found.values[c] = hash
		}
	})
	return found
}
