package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	_ "modernc.org/sqlite" // the driver "sqlite"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// database is a SQLite file of either format, or a local.sql of go-spacemesh.
type database struct {
	decoder
	path   string
	db     *sql.DB
	params network.Params
	counts map[Kind]int
	// queries select all rows of a kind, in order, with the column names of recordings.
	queries map[Kind]query
	// layout is only set by openDatabase.
	layout layout
}

// querier is a pool of connections, or one connection.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// openSQLite opens a file read-only. Before any row is read, findTables must be called.
func openSQLite(path string) (*database, error) {
	db, err := sql.Open("sqlite", readOnly(path))
	if err != nil {
		return nil, &Error{Path: path, Err: err}
	}
	d := &database{path: path, db: db, counts: make(map[Kind]int), queries: make(map[Kind]query)}
	d.decoder = d.all
	return d, nil
}

// findTables finds the queries for some tables. It returns the columns of all tables in the file.
func (d *database) findTables(ctx context.Context, tables map[Kind]table) (map[string][]string, error) {
	columns, err := d.columns(ctx)
	if err != nil {
		return nil, &Error{Path: d.path, Err: err}
	}
	var problems []error
	for _, k := range slices.Sorted(maps.Keys(tables)) {
		if d.queries[k], err = tables[k].query(columns); err != nil {
			problems = append(problems, &Error{Path: d.path, Err: err})
		}
	}
	if problems != nil && LacksLog(d.path) {
		problems = append(problems, &Error{Path: d.path, Err: errors.New(LogHint)})
	}
	return columns, errors.Join(problems...)
}

// openDatabase opens a history of either format.
func openDatabase(ctx context.Context, path string, params network.Params) (*database, error) {
	if err := validate(&params); err != nil {
		return nil, &Error{Path: path, Err: err}
	}
	d, err := openSQLite(path)
	if err != nil {
		return nil, err
	}
	d.params = params
	d.db.SetMaxOpenConns(32) // an iterator uses one until it ends
	for _, step := range []func(context.Context) error{d.findLayout, d.countRows, d.readRestored} {
		if err := step(ctx); err != nil {
			return nil, errors.Join(err, d.Close())
		}
	}
	return d, nil
}

func (d *database) findLayout(ctx context.Context) error {
	h, err := readHeader(ctx, d.db)
	if err != nil {
		return &Error{Path: d.path, Err: err}
	}
	if d.layout, err = h.layout(); err != nil {
		return &Error{Path: d.path, Err: err}
	}
	_, err = d.findTables(ctx, d.layout.tables)
	return err
}

func (d *database) countRows(ctx context.Context) error {
	for k, q := range d.queries {
		if q.rows == "" {
			continue
		}
		var n int
		if err := d.db.QueryRowContext(ctx, q.count).Scan(&n); err != nil {
			return &Error{Path: d.path, Err: fmt.Errorf("count %s: %w", k, err)}
		}
		d.counts[k] = n
	}
	return nil
}

// LogHint is the advice for a database for which LacksLog is true.
const LogHint = "its -wal file is missing: if the node was running when the database was copied, " +
	"the newest rows are lost; copy both files, or stop the node first"

// LacksLog reports whether a database uses a write-ahead log, but its -wal file is missing.
// That is the case after a graceful stop of the node, and for an incomplete copy. Bytes 18 and
// 19 of SQLite's header are the journal's version; 2 is a write-ahead log.
func LacksLog(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	var header [20]byte
	if _, err := io.ReadFull(f, header[:]); err != nil || string(header[:16]) != "SQLite format 3\x00" ||
		header[18] != 2 {
		return false
	}
	_, err = os.Stat(path + "-wal")
	return errors.Is(err, fs.ErrNotExist)
}

// readOnly returns the URL that opens a file read-only. Without a write-ahead log it is opened
// as immutable, without locks.
func readOnly(path string) string {
	options := url.Values{"mode": {"ro"}, "_pragma": {"query_only(1)", "cache_size(-65536)"}}
	if st, err := os.Stat(path + "-wal"); err != nil || st.Size() == 0 {
		options.Set("immutable", "1")
	}
	return fileURL(path, options)
}

// fileURL returns the URL with which the driver opens a file.
func fileURL(path string, options url.Values) string {
	abs, err := filepath.Abs(path)
	if err != nil {
		abs = path
	}
	return (&url.URL{Scheme: "file", Path: abs, RawQuery: options.Encode()}).String()
}

// columns reads the names of all tables' columns.
func (d *database) columns(ctx context.Context) (map[string][]string, error) {
	rows, err := d.db.QueryContext(ctx, `SELECT m.name, c.name FROM sqlite_master m JOIN pragma_table_info(m.name) c
		WHERE m.type = 'table' ORDER BY m.name, c.cid`)
	if err != nil {
		return nil, fmt.Errorf("not a readable SQLite database: %w", err)
	}
	defer rows.Close()
	out := make(map[string][]string)
	for rows.Next() {
		var table, column string
		if err := rows.Scan(&table, &column); err != nil {
			return nil, err
		}
		out[table] = append(out[table], column)
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("not a readable SQLite database: %w", err)
	}
	return out, nil
}

// readRestored reads the layer at which the node was recovered from a checkpoint, if it was.
func (d *database) readRestored(ctx context.Context) error {
	d.params.Restored = 0
	readLayer := func(f *fields) wire.LayerID { return wire.LayerID(f.u32("layer")) }
	for layer, err := range scan(ctx, d, recovery, readLayer) {
		if err != nil {
			return err
		}
		d.params.Restored = max(d.params.Restored, layer)
	}
	return nil
}

// all returns all rows of a kind, in order.
func (d *database) all(ctx context.Context, k Kind) rawRows {
	q := d.queries[k]
	rows := d.rows(ctx, k, q.rows)
	if q.storedBy == "" {
		return rows
	}
	return ascending(rows, q.storedBy)
}

// ascending fails at the first row in which a column is smaller than in the row before. Null counts as 0.
func ascending(rows rawRows, column string) rawRows {
	return func(visit func(*fields) bool) error {
		var previous uint64
		return rows(func(f *fields) bool {
			value, _ := f.optional64(column)
			if value < previous {
				f.fail(column, "is %d after %d, expected rows in ascending order", value, previous)
			}
			previous = value
			return f.err == nil && visit(f)
		})
	}
}

// scan yields the rows of a kind.
func scan[T any](ctx context.Context, d *database, k Kind, read func(*fields) T) iter.Seq2[T, error] {
	return decode(d.all(ctx, k), read)
}

// scanQuery yields the rows of a query that selects the columns of a kind.
func scanQuery[T any](
	ctx context.Context, d *database, k Kind, read func(*fields) T, text string, args ...any,
) iter.Seq2[T, error] {
	return decode(d.rows(ctx, k, text, args...), read)
}

// rows reuses the same fields for all rows.
func (d *database) rows(ctx context.Context, k Kind, text string, args ...any) rawRows {
	return func(visit func(*fields) bool) error {
		if text == "" {
			return nil
		}
		names := d.queries[k].names
		derive := d.queries[k].derive
		f := &fields{plain: true, place: Place{File: string(k)}, values: make(map[string]any, len(names))}
		targets := store.Column(names, func(name *string) any { return columnValue{f, *name} })
		rows, err := d.db.QueryContext(ctx, text, args...)
		if err != nil {
			return &Error{Path: d.path, Err: fmt.Errorf("%s: %w", k, err)}
		}
		defer rows.Close()
		for f.err == nil && rows.Next() {
			f.place.Line++
			f.err = rows.Scan(targets...)
			if f.err == nil && derive != nil {
				derive(f)
			}
			if f.err == nil && !visit(f) && f.err == nil {
				return nil
			}
		}
		if err := cmp.Or(f.err, rows.Err()); err != nil {
			return &Error{Path: d.path, Err: fmt.Errorf("%s, row %d: %w", k, f.place.Line, err)}
		}
		return nil
	}
}

// columnValue is the target of a column. Unlike *any it does not copy bytes, which the driver has already copied.
type columnValue struct {
	row  *fields
	name string
}

// Scan implements sql.Scanner.
func (c columnValue) Scan(v any) error { c.row.values[c.name] = v; return nil }

func (d *database) Name() string           { return d.path }
func (d *database) Params() network.Params { return d.params }
func (d *database) Count(k Kind) int       { return d.counts[k] }
func (d *database) Close() error           { return d.db.Close() }

// Object implements Source.
func (d *database) Object(ctx context.Context, k wire.Hint, hash wire.Hash32) ([]byte, error) {
	q, key := d.queries[KindOf(k)], Key(k, hash)
	if q.body == "" {
		return nil, nil
	}
	var body []byte
	err := d.db.QueryRowContext(ctx, q.body, key).Scan(&body)
	if errors.Is(err, sql.ErrNoRows) && len(key) == 20 {
		err = d.db.QueryRowContext(ctx, q.body, hash[:]).Scan(&body) // ids may be padded
	}
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, &Error{Path: d.path, Err: fmt.Errorf("look up %s %s: %w", k, hash, err)}
	}
	return body, nil
}
