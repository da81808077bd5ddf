package gospacemesh

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
)

// stateVersion is the version of the schema for which stateEncoder writes rows.
const stateVersion = 25

// createEmpty is the remedy for a file that cannot be filled.
const createEmpty = "let go-spacemesh create an empty state.sql in a new directory, " +
	"as docs/operations/snapshots.md describes"

// Reasons for which a file is not filled. A *VersionError is another.
var (
	// ErrNoState: the file is missing, or go-spacemesh has not created it.
	ErrNoState = errors.New("it is not a go-spacemesh database; " + createEmpty)
	// ErrNotEmpty: the file has a part of a history.
	ErrNotEmpty = errors.New("it is not empty, and an export never replaces a history; " + createEmpty)
	// ErrInUse: another program has the file open.
	ErrInUse = errors.New("another program has it open; stop go-spacemesh, and repeat the command")
)

// CheckEmptyState returns the error with which FillState would refuse the content of a file. It does not change the
// file.
func CheckEmptyState(ctx context.Context, path string) error {
	resolved, err := filepath.EvalSymlinks(path) // as SQLite does to find the log
	if err != nil {
		return &history.Error{Path: path, Err: fmt.Errorf("%w, so %w", rowfile.WithoutPath(err), ErrNoState)}
	}
	db, err := sql.Open("sqlite", rowfile.ReadOnlyURL(resolved))
	if err != nil {
		return &history.Error{Path: path, Err: err}
	}
	defer db.Close()
	if _, err := readEmptyState(ctx, db); err != nil {
		return &history.Error{Path: path, Err: err}
	}
	return nil
}

// FillState fills an empty state.sql, which go-spacemesh has created, with the rows of src. progress may be nil.
//
// go-spacemesh accepts only a schema that its own statements have created, so those are read from the empty file.
// The rows go into a new file with that schema, which replaces the empty one when it is complete. So the file is
// either empty or complete, also after a crash.
func FillState(ctx context.Context, path string, src history.Rows, progress history.Progress) error {
	// Taking the lock changes the bytes of a file, so one that is refused must not get that far.
	if err := CheckEmptyState(ctx, path); err != nil {
		return err
	}
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	return withLockedFile(ctx, path, func(empty rowfile.Querier) error {
		file, err := readEmptyState(ctx, empty)
		if err != nil {
			return &history.Error{Path: path, Err: err}
		}
		file.Mode = info.Mode().Perm()
		return file.Write(ctx, path, src, progress)
	})
}

// withLockedFile calls use while no other program can open a database.
func withLockedFile(ctx context.Context, path string, use func(rowfile.Querier) error) error {
	db, err := sql.Open("sqlite", rowfile.FileURL(path, url.Values{"mode": {"rw"}}))
	if err != nil {
		return &history.Error{Path: path, Err: err}
	}
	defer db.Close() // this releases the lock
	conn, err := db.Conn(ctx)
	if err != nil {
		return &history.Error{Path: path, Err: err}
	}
	defer conn.Close()
	if _, err := conn.ExecContext(ctx, statement("lock_file")); isBusy(err) {
		return &history.Error{Path: path, Err: ErrInUse}
	} else if err != nil {
		return &history.Error{Path: path, Err: fmt.Errorf("lock it for writing: %w", err)}
	}
	return use(conn)
}

func isBusy(err error) bool {
	const primaryCode = 0xff
	var failure *sqlite.Error
	return errors.As(err, &failure) && failure.Code()&primaryCode == sqlite3.SQLITE_BUSY
}

// readEmptyState returns how to write a file with the schema of an empty state.sql.
func readEmptyState(ctx context.Context, db rowfile.Querier) (*rowfile.NewFile, error) {
	h, err := rowfile.ReadHeader(ctx, db)
	switch {
	case isBusy(err):
		return nil, ErrInUse
	case err != nil:
		return nil, fmt.Errorf("%w, so %w", err, ErrNoState)
	case h.Application == rowfile.SmesheryApplication || h.Version == 0:
		return nil, ErrNoState
	case h.Version != stateVersion:
		return nil, &history.VersionError{Format: history.GoSpacemesh, Got: h.Version, Known: stateVersion}
	}
	definitions, err := readDefinitions(ctx, db)
	if err != nil {
		return nil, err
	}
	file := &rowfile.NewFile{Header: h, Encoder: func(w *rowfile.Writer) rowfile.Encoder { return stateEncoder{w} }}
	for _, d := range definitions {
		if d.kind != "table" {
			file.Indexes = append(file.Indexes, d.statement)
			continue
		}
		if err := requireNoHistory(ctx, db, d.name); err != nil {
			return nil, err
		}
		file.Tables = append(file.Tables, d.statement)
	}
	return file, nil
}

// definition is a table, an index or a trigger, with the statement that has created it.
type definition struct{ kind, name, statement string }

func readDefinitions(ctx context.Context, db rowfile.Querier) (all []definition, err error) {
	rows, err := db.QueryContext(ctx, statement("definitions"))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var d definition
		if err := rows.Scan(&d.kind, &d.name, &d.statement); err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, rows.Err()
}

// requireNoHistory fails if a table has more than go-spacemesh stores at its first start. Those first rows follow from
// its configuration, so nothing is lost when the export replaces them.
func requireNoHistory(ctx context.Context, db rowfile.Querier, table string) error {
	hasHistory := "SELECT EXISTS (SELECT 1 FROM " + rowfile.Quote(table) + ")"
	switch table {
	case "accounts":
		hasHistory = statement("has_later_accounts")
	case "layers":
		hasHistory = statement("has_applied_blocks")
	}
	var found bool
	if err := db.QueryRowContext(ctx, hasHistory).Scan(&found); err != nil {
		return fmt.Errorf("table %s: %w", table, err)
	}
	if found {
		return fmt.Errorf("its table %s has rows, so %w", table, ErrNotEmpty)
	}
	return nil
}
