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
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// WriteDatabase creates a state.sql with the rows of src, in the schema of go-spacemesh. It replaces no file, and the
// file only gets its name when it is complete. progress, which may be nil, is called with the number of rows of a
// kind that are written.
func WriteDatabase(ctx context.Context, path string, src Rows, progress func(k Kind, done int)) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, fs.ErrExist)
	}
	return atomicfile.ReplaceWith(path, 0o644, func(f *os.File) ([]byte, error) {
		return nil, writeFile(ctx, f.Name(), src, progress)
	})
}

// Schema has the statements that create an empty state.sql.
var Schema = statement("tables") + statement("indexes")

func writeFile(ctx context.Context, path string, src Rows, progress func(Kind, int)) (err error) {
	if path, err = filepath.Abs(path); err != nil {
		return err
	}
	// A file that is incomplete is discarded, so it needs no journal.
	options := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "cache_size(-262144)"}}
	db, err := sql.Open("sqlite", (&url.URL{Scheme: "file", Path: path, RawQuery: options.Encode()}).String())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	db.SetMaxOpenConns(1)
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after a commit
	if _, err := tx.ExecContext(ctx, statement("tables")); err != nil {
		return err
	}
	w := &writer{tx: tx, progress: progress, inserts: make(map[string]*sql.Stmt)}
	if w.all(ctx, src); w.err != nil {
		return w.err
	}
	if _, err := tx.ExecContext(ctx, statement("indexes")); err != nil {
		return fmt.Errorf("create indexes: %w", err)
	}
	return tx.Commit()
}

// writer inserts rows, and retains the first error.
type writer struct {
	tx       *sql.Tx
	inserts  map[string]*sql.Stmt
	progress func(Kind, int)
	err      error
}

func (w *writer) all(ctx context.Context, src Rows) {
	writeRows(ctx, w, PoetProofs, src.PoetProofs(ctx), w.poetProof)
	writeRows(ctx, w, ATXs, src.ATXs(ctx), w.atx)
	writeRows(ctx, w, ActiveSets, src.ActiveSets(ctx), w.activeSet)
	writeRows(ctx, w, Ballots, src.Ballots(ctx), w.ballot)
	writeRows(ctx, w, Blocks, src.Blocks(ctx), w.block)
	writeRows(ctx, w, Transactions, src.Transactions(ctx), w.transaction)
	writeRows(ctx, w, Certificates, src.Certificates(ctx), w.certificate)
	writeRows(ctx, w, Layers, src.Layers(ctx), w.layer)
	writeRows(ctx, w, Accounts, src.Accounts(ctx), w.account)
	writeRows(ctx, w, Rewards, src.Rewards(ctx), w.reward)
	writeRows(ctx, w, Beacons, src.Beacons(ctx), w.beacon)
	writeRows(ctx, w, Identities, src.Identities(ctx), w.identity)
	writeRows(ctx, w, Marriages, src.Marriages(ctx), w.marriage)
	if restored := src.Params().Restored; restored > 0 {
		w.insert("recovery", 1, int64(restored))
	}
}

// reportEvery is the number of rows between two calls of progress.
const reportEvery = 1024

func writeRows[T any](ctx context.Context, w *writer, k Kind, rows iter.Seq2[T, error], write func(*T)) {
	if w.err != nil {
		return
	}
	n := 0
	for row, err := range rows {
		if w.fail(err); w.err == nil {
			write(&row)
		}
		if n++; n%reportEvery == 0 {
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
