package historytest

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// WriteNode creates the data directory of a go-spacemesh node with empty databases.
func WriteNode(t testing.TB, dir string, genesis network.Genesis, keys ...keyfile.Identity) {
	t.Helper()
	raw, err := json.Marshal(map[string]any{
		"GenesisTime": genesis.Time, "ExtraData": genesis.ExtraData, "Accounts": map[string]uint64{},
	})
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(dir, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "genesis.json"), append(raw, '\n'), 0o600))
	for _, k := range keys {
		require.NoError(t, keyfile.Store(filepath.Join(dir, keyfile.Dir), k))
	}
	WriteEmpty(t, gospacemesh.StateFile, filepath.Join(dir, gospacemesh.StateFile))
	WriteEmpty(t, gospacemesh.LocalFile, filepath.Join(dir, gospacemesh.LocalFile))
}

// Insert adds a row to a table of a database.
func Insert(t testing.TB, path, table string, row map[string]any) {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+path)
	require.NoError(t, err)
	defer db.Close()
	columns := slices.Sorted(maps.Keys(row))
	var values []any
	for _, c := range columns {
		values = append(values, row[c])
	}
	_, err = db.ExecContext(context.Background(), fmt.Sprintf("INSERT INTO %s (%s) VALUES (?%s)",
		table, strings.Join(columns, ", "), strings.Repeat(", ?", len(columns)-1)), values...)
	require.NoError(t, err)
}

// Put sets a column in all rows of a table.
func Put(t testing.TB, path, table, column string, value any) {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+path)
	require.NoError(t, err)
	defer db.Close()
	_, err = db.ExecContext(context.Background(), fmt.Sprintf("UPDATE %s SET %s = ?", table, column), value)
	require.NoError(t, err)
}
