package source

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

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Progress is called with the number of rows of a kind that are written. Marriages are the last kind.
type Progress func(k Kind, done int)

// encoder inserts the rows of a history into the tables of one format.
type encoder interface {
	restored(wire.LayerID)
	poetProof(*PoetProof)
	atx(*ATX)
	activeSet(*ActiveSet)
	ballot(*Ballot)
	block(*Block)
	transaction(*Transaction)
	certificate(*Certificate)
	layer(*Layer)
	account(*Account)
	reward(*Reward)
	beacon(*Beacon)
	identity(*Identity)
	marriage(*Marriage)
}

// newFile describes a SQLite file that is to be written.
type newFile struct {
	header header
	mode   fs.FileMode
	// tables are the statements that run before the rows are inserted. indexes run afterwards, because building an
	// index at once is much faster than adding random keys to it.
	tables, indexes []string
	encoder         func(*writer) encoder
}

// write writes the rows of src to a temporary file, and renames that to path when it is complete.
func (n *newFile) write(ctx context.Context, path string, src Rows, progress Progress) error {
	return atomicfile.ReplaceWith(path, n.mode, func(f *os.File) (_ []byte, err error) {
		// A file that is incomplete is discarded, so it needs no journal.
		options := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "cache_size(-262144)"}}
		db, err := sql.Open("sqlite", fileURL(f.Name(), options))
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, db.Close()) }()
		return nil, n.fill(ctx, db, src, progress)
	})
}

func (n *newFile) fill(ctx context.Context, db *sql.DB, src Rows, progress Progress) error {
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
	w := &writer{tx: tx, progress: progress, inserts: make(map[string]*sql.Stmt)}
	w.exec(ctx, "create tables", n.tables...)
	w.exec(ctx, "write the header",
		fmt.Sprintf("PRAGMA application_id = %d", n.header.application),
		fmt.Sprintf("PRAGMA user_version = %d", n.header.version))
	w.all(ctx, src, n.encoder(w))
	w.exec(ctx, "create indexes", n.indexes...)
	if w.err != nil {
		return w.err
	}
	return tx.Commit()
}

// writer changes a file, and retains the first error. After an error its methods do nothing.
type writer struct {
	tx       *sql.Tx
	inserts  map[string]*sql.Stmt
	progress Progress
	err      error
}

func (w *writer) exec(ctx context.Context, step string, statements ...string) {
	for _, text := range statements {
		if w.err != nil {
			return
		}
		if _, err := w.tx.ExecContext(ctx, text); err != nil {
			w.err = fmt.Errorf("%s: %w", step, err)
		}
	}
}

func (w *writer) all(ctx context.Context, src Rows, to encoder) {
	if restored := src.Params().Restored; restored > 0 {
		to.restored(restored)
	}
	writeRows(ctx, w, PoetProofs, src.PoetProofs(ctx), to.poetProof)
	writeRows(ctx, w, ATXs, src.ATXs(ctx), to.atx)
	writeRows(ctx, w, ActiveSets, src.ActiveSets(ctx), to.activeSet)
	writeRows(ctx, w, Ballots, src.Ballots(ctx), to.ballot)
	writeRows(ctx, w, Blocks, src.Blocks(ctx), to.block)
	writeRows(ctx, w, Transactions, src.Transactions(ctx), to.transaction)
	writeRows(ctx, w, Certificates, src.Certificates(ctx), to.certificate)
	writeRows(ctx, w, Layers, src.Layers(ctx), to.layer)
	writeRows(ctx, w, Accounts, src.Accounts(ctx), to.account)
	writeRows(ctx, w, Rewards, src.Rewards(ctx), to.reward)
	writeRows(ctx, w, Beacons, src.Beacons(ctx), to.beacon)
	writeRows(ctx, w, Identities, src.Identities(ctx), to.identity)
	writeRows(ctx, w, Marriages, src.Marriages(ctx), to.marriage)
}

// reportEvery is the number of rows between two calls of progress.
const reportEvery = 1024

func writeRows[T any](ctx context.Context, w *writer, k Kind, rows iter.Seq2[T, error], write func(*T)) {
	if w.err != nil {
		return
	}
	n := 0
	for row, err := range rows {
		w.fail(err)
		if w.err == nil {
			write(&row)
		}
		n++
		if n%reportEvery == 0 {
			w.fail(context.Cause(ctx))
			w.report(k, n)
		}
		if w.err != nil {
			w.err = fmt.Errorf("%s, row %d: %w", k, n, w.err)
			return
		}
	}
	w.report(k, n)
}

func (w *writer) report(k Kind, done int) {
	if w.progress != nil {
		w.progress(k, done)
	}
}

func (w *writer) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// insert adds a row, with the values in the order of the table's columns.
func (w *writer) insert(table string, values ...any) {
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

// postsOf returns the posts of an ATX, which it decodes if necessary.
func (w *writer) postsOf(a *ATX) []atx.Post {
	if a.Posts != nil {
		return a.Posts
	}
	_, posts, err := a.Decode()
	w.fail(err)
	return posts
}

// verdict returns the validity of a block as both formats store it.
func verdict(valid *bool) any {
	switch {
	case valid == nil:
		return nil
	case *valid:
		return int64(1)
	}
	return int64(-1)
}

// unlessZero returns null for an id of zeros.
func unlessZero[T ~[32]byte](id T) any {
	if id == (T{}) {
		return nil
	}
	return id[:]
}

func orNull[T ~[20]byte | ~[24]byte | ~[32]byte](id *T) any {
	if id == nil {
		return nil
	}
	return reflect.ValueOf(id).Elem().Bytes()
}
