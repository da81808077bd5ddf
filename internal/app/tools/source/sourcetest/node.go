package sourcetest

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

	"github.com/smeshery/smeshery/internal/app/tools/source"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// localSchema is the schema of a go-spacemesh node's local.sql (spec 04 §7, 06 §15, 08 §8).
const localSchema = `
CREATE TABLE post (id CHAR(32) PRIMARY KEY, post_nonce INT NOT NULL, post_indices VARCHAR NOT NULL,
	post_pow UNSIGNED LONG INT NOT NULL, num_units INT NOT NULL, commit_atx CHAR(32) NOT NULL,
	vrf_nonce UNSIGNED LONG INT NOT NULL, challenge BLOB DEFAULT
	x'0000000000000000000000000000000000000000000000000000000000000000' NOT NULL) WITHOUT ROWID;
CREATE TABLE challenge (id CHAR(32) PRIMARY KEY, epoch UNSIGNED INT NOT NULL, sequence UNSIGNED LONG INT NOT NULL,
	prev_atx CHAR(32) NOT NULL, pos_atx CHAR(32) NOT NULL, commit_atx CHAR(32), post_nonce UNSIGNED INT,
	post_indices VARCHAR, post_pow UNSIGNED LONG INT, poet_proof_ref CHAR(32), poet_proof_membership VARCHAR) WITHOUT
	ROWID;
CREATE TABLE poet_registration (id CHAR(32) NOT NULL, hash CHAR(32) NOT NULL, address VARCHAR NOT NULL,
	round_id VARCHAR NOT NULL, round_end INT NOT NULL, PRIMARY KEY (id, address)) WITHOUT ROWID;
CREATE TABLE nipost (id CHAR(32) PRIMARY KEY, post_nonce UNSIGNED INT NOT NULL, post_indices VARCHAR NOT NULL,
	post_pow UNSIGNED LONG INT NOT NULL, num_units UNSIGNED INT NOT NULL, vrf_nonce UNSIGNED LONG INT NOT NULL,
	poet_proof_membership VARCHAR NOT NULL, poet_proof_ref CHAR(32) NOT NULL, labels_per_unit UNSIGNED INT NOT NULL)
	WITHOUT ROWID;
CREATE TABLE poet_certificates (node_id BLOB NOT NULL, certifier_id BLOB NOT NULL, certificate BLOB NOT NULL,
	signature BLOB NOT NULL);
CREATE TABLE prepared_activeset (kind UNSIGNED INT, epoch UNSIGNED INT, id CHAR(32), weight UNSIGNED INT, data BLOB,
	PRIMARY KEY (kind, epoch));
PRAGMA user_version = 9;
`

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
	Exec(t, filepath.Join(dir, source.StateFile), source.Schema)
	Exec(t, filepath.Join(dir, source.LocalFile), localSchema)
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
