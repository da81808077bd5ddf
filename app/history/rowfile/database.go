package rowfile

import (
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

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Database is a SQLite file of either format, or a local.sql of go-spacemesh.
type Database struct {
	Decoder
	Path    string
	DB      *sql.DB
	Network network.Params
	counts  map[history.Kind]int
	// Queries select all rows of a kind, in order, with the column names of recordings.
	Queries map[history.Kind]Query
	// Layout is only set by OpenHistory.
	Layout Layout
}

// Querier is a pool of connections, or one connection.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// OpenSQLite opens a file read-only. Before any row is read, findTables must be called.
func OpenSQLite(path string) (*Database, error) {
	db, err := sql.Open("sqlite", ReadOnlyURL(path))
	if err != nil {
		return nil, &history.Error{Path: path, Err: err}
	}
	d := &Database{Path: path, DB: db, counts: make(map[history.Kind]int), Queries: make(map[history.Kind]Query)}
	d.Decoder = d.All
	return d, nil
}

// FindTables finds the queries for some tables.
func (d *Database) FindTables(ctx context.Context, tables map[history.Kind]Table) error {
	columns, err := d.Columns(ctx)
	if err != nil {
		return &history.Error{Path: d.Path, Err: err}
	}
	var problems []error
	for _, k := range slices.Sorted(maps.Keys(tables)) {
		if d.Queries[k], err = tables[k].query(columns); err != nil {
			problems = append(problems, &history.Error{Path: d.Path, Err: err})
		}
	}
	if problems != nil && LacksLog(d.Path) {
		problems = append(problems, &history.Error{Path: d.Path, Err: errors.New(LogHint)})
	}
	return errors.Join(problems...)
}

// OpenHistory opens a SQLite file with a history, read-only. layoutOf chooses its layout.
func OpenHistory(
	ctx context.Context, path string, params network.Params, layoutOf func(Header) (Layout, error),
) (*Database, error) {
	d, err := OpenSQLite(path)
	if err != nil {
		return nil, err
	}
	d.Network = params
	d.DB.SetMaxOpenConns(32) // an iterator uses one until it ends
	findLayout := func(ctx context.Context) error { return d.findLayout(ctx, layoutOf) }
	for _, step := range []func(context.Context) error{findLayout, d.countRows, d.readRestored} {
		if err := step(ctx); err != nil {
			return nil, errors.Join(err, d.Close())
		}
	}
	return d, nil
}

func (d *Database) findLayout(ctx context.Context, layoutOf func(Header) (Layout, error)) error {
	h, err := ReadHeader(ctx, d.DB)
	if err != nil {
		return &history.Error{Path: d.Path, Err: err}
	}
	if d.Layout, err = layoutOf(h); err != nil {
		return &history.Error{Path: d.Path, Err: err}
	}
	return d.FindTables(ctx, d.Layout.Tables)
}

func (d *Database) countRows(ctx context.Context) error {
	for k, q := range d.Queries {
		if q.rows == "" {
			continue
		}
		var n int
		if err := d.DB.QueryRowContext(ctx, q.Count).Scan(&n); err != nil {
			return &history.Error{Path: d.Path, Err: fmt.Errorf("count %s: %w", k, err)}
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
	if _, err := io.ReadFull(f, header[:]); err != nil {
		return false
	}
	usesLog := string(header[:16]) == "SQLite format 3\x00" && header[18] == 2
	if !usesLog {
		return false
	}
	_, err = os.Stat(path + "-wal")
	return errors.Is(err, fs.ErrNotExist)
}

// ReadOnlyURL returns the URL that opens a file read-only. Without a write-ahead log it is opened
// as immutable, without locks.
func ReadOnlyURL(path string) string {
	options := url.Values{"mode": {"ro"}, "_pragma": {"query_only(1)", "cache_size(-65536)"}}
	if st, err := os.Stat(path + "-wal"); err != nil || st.Size() == 0 {
		options.Set("immutable", "1")
	}
	return FileURL(path, options)
}

// FileURL returns the URL with which the driver opens a file.
func FileURL(path string, options url.Values) string {
	abs, err := filepath.Abs(path)
	if err != nil {
		abs = path
	}
	return (&url.URL{Scheme: "file", Path: abs, RawQuery: options.Encode()}).String()
}

// Columns reads the names of all tables' columns.
func (d *Database) Columns(ctx context.Context) (map[string][]string, error) {
	rows, err := d.DB.QueryContext(ctx, `SELECT m.name, c.name FROM sqlite_master m JOIN pragma_table_info(m.name) c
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
func (d *Database) readRestored(ctx context.Context) error {
	d.Network.Restored = 0
	ReadLayer := func(f *Fields) wire.LayerID { return wire.LayerID(f.U32("layer")) }
	for layer, err := range Scan(ctx, d, Recovery, ReadLayer) {
		if err != nil {
			return err
		}
		d.Network.Restored = max(d.Network.Restored, layer)
	}
	return nil
}

// All returns all rows of a kind, in order.
func (d *Database) All(ctx context.Context, k history.Kind) RawRows {
	q := d.Queries[k]
	rows := d.rows(ctx, k, q.rows)
	if q.storedBy == "" {
		return rows
	}
	return ascending(rows, q.storedBy)
}

// ascending fails at the first row in which a column is smaller than in the row before. Null counts as 0.
func ascending(rows RawRows, column string) RawRows {
	return func(visit func(*Fields) bool) error {
		var previous uint64
		return rows(func(f *Fields) bool {
			value, _ := f.Optional64(column)
			if value < previous {
				f.Fail(column, "is %d after %d, expected rows in ascending order", value, previous)
			}
			previous = value
			return f.Err == nil && visit(f)
		})
	}
}

// Scan yields the rows of a kind.
func Scan[T any](ctx context.Context, d *Database, k history.Kind, read func(*Fields) T) iter.Seq2[T, error] {
	return Decode(d.All(ctx, k), read)
}

// ScanQuery yields the rows of a query that selects the columns of a kind.
func ScanQuery[T any](
	ctx context.Context, d *Database, k history.Kind, read func(*Fields) T, text string, args ...any,
) iter.Seq2[T, error] {
	return Decode(d.rows(ctx, k, text, args...), read)
}

// rows returns the rows of a statement, which is empty for a missing table. All rows share one Fields.
func (d *Database) rows(ctx context.Context, k history.Kind, text string, args ...any) RawRows {
	return func(visit func(*Fields) bool) error {
		if text == "" {
			return nil
		}
		rows, err := d.DB.QueryContext(ctx, text, args...)
		if err != nil {
			return &history.Error{Path: d.Path, Err: fmt.Errorf("%s: %w", k, err)}
		}
		defer rows.Close()
		row := &Fields{textIsRaw: true, Place: history.Place{File: string(k)}, Values: make(map[string]any)}
		if err := d.Queries[k].visitRows(rows, row, visit); err != nil {
			return &history.Error{Path: d.Path, Err: fmt.Errorf("%s, row %d: %w", k, row.Place.Line, err)}
		}
		return nil
	}
}

// visitRows reads one row after the other into row, until visit returns false or a value is invalid.
func (q Query) visitRows(rows *sql.Rows, row *Fields, visit func(*Fields) bool) error {
	targets := slicesx.Map(q.names, func(name *string) any { return columnValue{row, *name} })
	for rows.Next() {
		row.Place.Line++
		if err := rows.Scan(targets...); err != nil {
			return err
		}
		if q.derive != nil {
			q.derive(row)
		}
		if row.Err != nil {
			return row.Err
		}
		if goOn := visit(row); !goOn || row.Err != nil {
			return row.Err
		}
	}
	return rows.Err()
}

// columnValue is the target of a column. Unlike *any it does not copy bytes, which the driver has already copied.
type columnValue struct {
	row  *Fields
	name string
}

// Scan implements sql.Scanner.
func (c columnValue) Scan(v any) error { c.row.Values[c.name] = v; return nil }

// Name implements history.Source.
func (d *Database) Name() string { return d.Path }

// Params implements history.Source.
func (d *Database) Params() network.Params { return d.Network }

// Count implements history.Source.
func (d *Database) Count(k history.Kind) int { return d.counts[k] }

// Close implements history.Source.
func (d *Database) Close() error { return d.DB.Close() }

// Object implements Source.
func (d *Database) Object(ctx context.Context, k wire.Hint, hash wire.Hash32) ([]byte, error) {
	q := d.Queries[history.KindOf(k)]
	key := history.Key(k, hash)
	if q.body == "" {
		return nil, nil
	}
	var body []byte
	err := d.DB.QueryRowContext(ctx, q.body, key).Scan(&body)
	if errors.Is(err, sql.ErrNoRows) && len(key) == 20 {
		err = d.DB.QueryRowContext(ctx, q.body, hash[:]).Scan(&body) // ids may be padded
	}
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, &history.Error{Path: d.Path, Err: fmt.Errorf("look up %s %s: %w", k, hash, err)}
	}
	return body, nil
}

// ATXRows returns the ATXs t for which a condition holds.
func (d *Database) ATXRows(ctx context.Context, condition string, args ...any) RawRows {
	return d.rows(ctx, history.ATXs, d.Layout.ATXsWhere+"\n"+condition, args...)
}

// WithoutPath removes the path from an error, since Error adds it.
func WithoutPath(err error) error {
	var pe *os.PathError
	if errors.As(err, &pe) {
		return pe.Err
	}
	return err
}
