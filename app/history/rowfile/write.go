package rowfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"net/url"
	"os"
	"reflect"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Encoder inserts the rows of a history into the tables of one format.
type Encoder interface {
	Restored(wire.LayerID)
	PoetProof(*history.PoetProof)
	ATX(*history.ATX)
	ActiveSet(*history.ActiveSet)
	Ballot(*history.Ballot)
	Block(*history.Block)
	Transaction(*history.Transaction)
	Certificate(*history.Certificate)
	Layer(*history.Layer)
	Account(*history.Account)
	Reward(*history.Reward)
	Beacon(*history.Beacon)
	Identity(*history.Identity)
	Marriage(*history.Marriage)
}

// NewFile describes a SQLite file that is to be written.
type NewFile struct {
	Header Header
	Mode   fs.FileMode
	// Tables are the statements that run before the rows are inserted. indexes run afterwards, because building an
	// index at once is much faster than adding random keys to it.
	Tables, Indexes []string
	Encoder         func(*Writer) Encoder
}

// Write writes the rows of src to a temporary file, and renames that to path when it is complete.
func (n *NewFile) Write(ctx context.Context, path string, src history.Rows, progress history.Progress) error {
	return atomicfile.ReplaceWith(path, n.Mode, func(f *os.File) (_ []byte, err error) {
		// A file that is incomplete is discarded, so it needs no journal.
		options := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "cache_size(-262144)"}}
		db, err := sql.Open("sqlite", FileURL(f.Name(), options))
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, db.Close()) }()
		return nil, n.fill(ctx, db, src, progress)
	})
}

func (n *NewFile) fill(ctx context.Context, db *sql.DB, src history.Rows, progress history.Progress) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	// The statements may come from another file, so they must not reach any file but this one.
	if _, err := sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_ATTACHED, 0); err != nil {
		return err
	}
	tx, err := conn.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after a commit
	w := &Writer{tx: tx, progress: progress, inserts: make(map[string]*sql.Stmt)}
	w.exec(ctx, "create tables", n.Tables...)
	w.exec(ctx, "write the header",
		fmt.Sprintf("PRAGMA application_id = %d", n.Header.Application),
		fmt.Sprintf("PRAGMA user_version = %d", n.Header.Version))
	w.all(ctx, src, n.Encoder(w))
	w.exec(ctx, "create indexes", n.Indexes...)
	if w.err != nil {
		return w.err
	}
	return tx.Commit()
}

// Writer changes a file, and keeps the first error. After an error its methods do nothing.
type Writer struct {
	tx       *sql.Tx
	inserts  map[string]*sql.Stmt
	progress history.Progress
	err      error
}

func (w *Writer) exec(ctx context.Context, step string, statements ...string) {
	for _, text := range statements {
		if w.err != nil {
			return
		}
		if _, err := w.tx.ExecContext(ctx, text); err != nil {
			w.err = fmt.Errorf("%s: %w", step, err)
		}
	}
}

func (w *Writer) all(ctx context.Context, src history.Rows, to Encoder) {
	if restored := src.Params().Restored; restored > 0 {
		to.Restored(restored)
	}
	writeRows(ctx, w, history.PoetProofs, src.PoetProofs(ctx), to.PoetProof)
	writeRows(ctx, w, history.ATXs, src.ATXs(ctx), to.ATX)
	writeRows(ctx, w, history.ActiveSets, src.ActiveSets(ctx), to.ActiveSet)
	writeRows(ctx, w, history.Ballots, src.Ballots(ctx), to.Ballot)
	writeRows(ctx, w, history.Blocks, src.Blocks(ctx), to.Block)
	writeRows(ctx, w, history.Transactions, src.Transactions(ctx), to.Transaction)
	writeRows(ctx, w, history.Certificates, src.Certificates(ctx), to.Certificate)
	writeRows(ctx, w, history.Layers, src.Layers(ctx), to.Layer)
	writeRows(ctx, w, history.Accounts, src.Accounts(ctx), to.Account)
	writeRows(ctx, w, history.Rewards, src.Rewards(ctx), to.Reward)
	writeRows(ctx, w, history.Beacons, src.Beacons(ctx), to.Beacon)
	writeRows(ctx, w, history.Identities, src.Identities(ctx), to.Identity)
	writeRows(ctx, w, history.Marriages, src.Marriages(ctx), to.Marriage)
}

// reportEvery is the number of rows between two calls of progress.
const reportEvery = 1024

func writeRows[T any](ctx context.Context, w *Writer, k history.Kind, rows iter.Seq2[T, error], write func(*T)) {
	if w.err != nil {
		return
	}
	n := 0
	for row, err := range rows {
		w.Fail(err)
		if w.err == nil {
			write(&row)
		}
		n++
		if n%reportEvery == 0 {
			w.Fail(context.Cause(ctx))
			w.report(k, n)
		}
		if w.err != nil {
			w.err = fmt.Errorf("%s, row %d: %w", k, n, w.err)
			return
		}
	}
	w.report(k, n)
}

func (w *Writer) report(k history.Kind, done int) {
	if w.progress != nil {
		w.progress(k, done)
	}
}

// Fail records an error, unless an earlier one is recorded. It ignores nil.
func (w *Writer) Fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// Insert adds a row, with the values in the order of the table's columns.
func (w *Writer) Insert(table string, values ...any) {
	if w.err != nil {
		return
	}
	// With a context that can end, the driver starts a goroutine for each row.
	ctx := context.Background()
	if w.inserts[table] == nil {
		text := "INSERT INTO " + table + " VALUES (?" + strings.Repeat(", ?", len(values)-1) + ")"
		//nolint:sqlclosecheck // the end of the transaction closes it
		if w.inserts[table], w.err = w.tx.PrepareContext(ctx, text); w.err != nil {
			return
		}
	}
	_, w.err = w.inserts[table].ExecContext(ctx, values...)
}

// PostsOf returns the posts of an ATX, which it decodes if necessary.
func (w *Writer) PostsOf(a *history.ATX) []atx.Post {
	if a.Posts != nil {
		return a.Posts
	}
	_, posts, err := a.Decode()
	w.Fail(err)
	return posts
}

// Verdict returns the validity of a block as both formats store it.
func Verdict(valid *bool) any {
	switch {
	case valid == nil:
		return nil
	case *valid:
		return int64(1)
	}
	return int64(-1)
}

// UnlessZero returns null for an id of zeros.
func UnlessZero[T ~[32]byte](id T) any {
	if id == (T{}) {
		return nil
	}
	return id[:]
}

// OrNull returns the bytes of an id, or null for nil.
func OrNull[T ~[20]byte | ~[24]byte | ~[32]byte](id *T) any {
	if id == nil {
		return nil
	}
	return reflect.ValueOf(id).Elem().Bytes()
}
