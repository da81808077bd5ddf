package gospacemesh

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Names of the databases in a node's data directory.
const (
	LocalFile = "local.sql"
	StateFile = "state.sql"
)

// Node reads the data of a go-spacemesh node's identities from its data directory: local.sql
// (spec 04 §7) and their rows in state.sql.
type Node struct {
	local, state *rowfile.Database
	// Notes are warnings about the databases, for the operator.
	Notes []string
}

// Kinds of rows in local.sql.
const (
	initialPosts  history.Kind = "post"
	challenges    history.Kind = "challenge"
	registrations history.Kind = "poet_registration"
	niposts       history.Kind = "nipost"
	certified     history.Kind = "poet_certificates"
)

// localVersion is the newest known schema version of local.sql (spec 04 §7).
const localVersion = 9

// unused are tables of local.sql without data of identities: prepared active sets and the state
// of syncing.
var unused = []string{
	"prepared_activeset", "atx_sync_state", "atx_sync_requests", "malfeasance_sync_state", "schema_migrations",
}

func localTables() map[history.Kind]rowfile.Table {
	col := rowfile.Col
	return map[history.Kind]rowfile.Table{
		initialPosts: {Names: []string{"post"}, Optional: true, Columns: []rowfile.Column{
			col("id"), col("post_nonce"), col("post_indices"), col("post_pow"), col("num_units"),
			col("commit_atx"), col("vrf_nonce"),
			rowfile.Maybe("zeroblob(32)", col("challenge")),
		}},
		challenges: {Names: []string{"challenge"}, Optional: true, Columns: []rowfile.Column{
			col("id"), col("epoch"), col("sequence"), col("prev_atx"), col("pos_atx"), col("commit_atx"),
			col("post_nonce"), col("post_indices"), col("post_pow"),
			col("poet_proof_ref"), col("poet_proof_membership"),
		}},
		registrations: {Names: []string{"poet_registration"}, Optional: true, Order: []string{"address"},
			Columns: []rowfile.Column{
				col("id"), col("hash"), col("address"), col("round_id"), col("round_end"),
			}},
		niposts: {Names: []string{"nipost"}, Optional: true, Columns: []rowfile.Column{
			col("id"), col("post_nonce"), col("post_indices"), col("post_pow"), col("num_units"), col("vrf_nonce"),
			col("poet_proof_membership"), col("poet_proof_ref"), col("labels_per_unit"),
		}},
		certified: {Names: []string{"poet_certificates"}, Optional: true, Columns: []rowfile.Column{
			col("id", "node_id"), col("certifier_id"), col("certificate"), col("signature"),
		}},
	}
}

// signedTables are the tables of state.sql with objects that identities signed.
func signedTables() map[history.Kind]rowfile.Table {
	all := StateTables()
	out := make(map[history.Kind]rowfile.Table)
	for _, k := range []history.Kind{
		history.ATXs, history.Ballots, history.Certificates, history.PoetProofs, history.Identities,
		rowfile.Malfeasance, history.Layers,
	} {
		out[k] = all[k]
	}
	out[history.Marriages] = rowfile.Table{Names: []string{"marriages"}, Optional: true, Columns: []rowfile.Column{
		rowfile.Col("node_id", "pubkey"), rowfile.Col("atx", "marriage_atx"),
		rowfile.Maybe("NULL", rowfile.Col("target", "marriage_target")),
	}}
	return out
}

// OpenNode opens both databases read-only. Unknown tables and columns are ignored; a missing
// column is an error.
func OpenNode(ctx context.Context, dir string) (*Node, error) {
	n := new(Node)
	var err error
	if n.local, err = n.open(ctx, filepath.Join(dir, LocalFile), localTables()); err != nil {
		return nil, err
	}
	if err := n.noteUnknownSchema(ctx); err != nil {
		return nil, errors.Join(&history.Error{Path: n.local.Path, Err: err}, n.local.Close())
	}
	if n.state, err = n.open(ctx, filepath.Join(dir, StateFile), signedTables()); err != nil {
		return nil, errors.Join(err, n.local.Close())
	}
	return n, nil
}

// open opens one of the databases, and finds some tables in it. It adds a note if the write-ahead log is missing.
func (n *Node) open(
	ctx context.Context, path string, tables map[history.Kind]rowfile.Table,
) (*rowfile.Database, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, &history.Error{Path: path, Err: rowfile.WithoutPath(err)}
	}
	if !info.Mode().IsRegular() {
		return nil, &history.Error{Path: path, Err: errors.New("not a regular file")}
	}
	db, err := rowfile.OpenSQLite(path)
	if err != nil {
		return nil, err
	}
	if err := db.FindTables(ctx, tables); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if err := limitRows(ctx, db); err != nil {
		return nil, errors.Join(&history.Error{Path: path, Err: err}, db.Close())
	}
	if rowfile.LacksLog(path) {
		n.Notes = append(n.Notes, filepath.Base(path)+": "+rowfile.LogHint)
	}
	return db, nil
}

// noteUnknownSchema warns if local.sql has unknown tables or a newer version, because an import would miss their data.
func (n *Node) noteUnknownSchema(ctx context.Context) error {
	columns, err := n.local.Columns(ctx)
	if err != nil {
		return err
	}
	known := slices.Clone(unused)
	for _, table := range localTables() {
		known = append(known, table.Names...)
	}
	unknown := slices.DeleteFunc(slices.Sorted(maps.Keys(columns)), func(table string) bool {
		return slices.Contains(known, table) || strings.HasPrefix(table, "sqlite_")
	})
	if len(unknown) > 0 {
		n.Notes = append(n.Notes, fmt.Sprintf("%s has unknown tables, which are not imported: %s",
			LocalFile, strings.Join(unknown, ", ")))
	}
	header, err := rowfile.ReadHeader(ctx, n.local.DB)
	if err != nil {
		return err
	}
	if header.Version > localVersion {
		n.Notes = append(n.Notes, fmt.Sprintf(
			"%s has schema version %d, but the latest known version is %d: check that nothing is missing below",
			LocalFile, header.Version, localVersion))
	}
	return nil
}

// Close closes the databases.
func (n *Node) Close() error { return errors.Join(n.local.Close(), n.state.Close()) }

// maxValue is the most bytes of a row. The largest are PoET proofs, with some hundred kilobytes.
const maxValue = 16 << 20

// limitRows limits the pool to one connection, on which rows over maxValue are errors.
func limitRows(ctx context.Context, d *rowfile.Database) error {
	d.DB.SetMaxOpenConns(1)
	conn, err := d.DB.Conn(ctx)
	if err != nil {
		return fmt.Errorf("not a readable SQLite database: %w", err)
	}
	_, err = sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_LENGTH, maxValue)
	return errors.Join(err, conn.Close())
}

// maxRows is the most rows of a kind for one identity; usual are some hundred per year.
const maxRows = 1 << 20

// where returns the rows of a kind with a value in a column.
func where[T any](
	ctx context.Context, d *rowfile.Database, k history.Kind, column string, value any, read func(*rowfile.Fields) T,
) ([]T, error) {
	q := d.Queries[k]
	if q.Unordered == "" {
		return nil, nil
	}
	var out []T
	text := fmt.Sprintf("%s WHERE %s = ? LIMIT %d", q.Unordered, q.Exprs[column], maxRows+1)
	for row, err := range rowfile.ScanQuery(ctx, d, k, read, text, value) {
		if err != nil {
			return nil, err
		}
		out = append(out, row)
		if len(out) > maxRows {
			return nil, &history.Error{Path: d.Path,
				Err: fmt.Errorf("%s: more than %d rows for one identity", k, maxRows)}
		}
	}
	return out, nil
}

// one returns the row of a kind with a key; nil if there is none.
func one[T any](
	ctx context.Context, d *rowfile.Database, k history.Kind, column string, value any, read func(*rowfile.Fields) T,
) (*T, error) {
	rows, err := where(ctx, d, k, column, value, read)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return &rows[0], nil
}

// LastLayer returns the newest layer that the node processed or has a ballot of.
func (n *Node) LastLayer(ctx context.Context) (wire.LayerID, error) {
	newest := int64(0)
	for _, k := range []history.Kind{history.Layers, history.Ballots} {
		q := n.state.Queries[k]
		var last sql.NullInt64
		_, from, _ := strings.Cut(q.Count, " FROM ")
		if err := n.state.DB.QueryRowContext(ctx, "SELECT max("+q.Exprs["layer"]+") FROM "+from).
			Scan(&last); err != nil {
			return 0, &history.Error{Path: n.state.Path, Err: fmt.Errorf("%s: %w", k, err)}
		}
		newest = max(newest, last.Int64)
	}
	return wire.LayerID(newest), nil
}
