package installation

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// MismatchError is the error of a Check that suspends signing.
type MismatchError struct {
	// Reason is what was found.
	Reason string
	// remedy is what to do about it.
	remedy string
	// since is until when the two are known to have belonged together.
	since time.Time
}

func (e *MismatchError) Error() string { return e.Reason + "; " + e.remedy }

// Checker compares a directory of keys with the database that guards them.
type Checker struct {
	db     *store.DB
	dir    string
	leases func() []string
	log    *slog.Logger

	mu    sync.Mutex
	claim claim
	// next is when both sides are recorded again, by the database's clock.
	next time.Time
	// since is that of the first of the mismatches that nobody has confirmed: other
	// processes go on with the database.
	since time.Time
}

// markEvery is how many signatures a restore can lack unnoticed after a crash, in time.
const markEvery = time.Minute

// New returns a Checker of a directory. leases names those of the identities whose keys
// are in it. db acts as activation.
func New(db *store.DB, dir string, leases func() []string, log *slog.Logger) *Checker {
	return &Checker{db: db, dir: dir, leases: leases, log: log}
}

// row is what the database has of itself and of the directory.
type row struct {
	id                 *uuid.UUID // nil before the first Check or Confirm
	server             *string
	checked, confirmed *time.Time
	here, running      string // the server, and the process that it is now
	now                time.Time
	auditRows          int64
	machine, place     *string // nil if it does not know the directory
	seen               *time.Time
	markers            []string // empty if an older release wrote the marker
	guarded            bool     // whether it has guarded keys that have no marker
}

// Check fails with a *MismatchError while identities may be signing elsewhere. With
// any error nothing may be signed. It is cheap enough to be called every few seconds.
func (c *Checker) Check(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.compareBoth(ctx)
}

// Stamp returns a text that no other directory has with which Check succeeds. It changes with each
// confirmation, since restored snapshots have the directory's old id. It creates a missing directory.
func (c *Checker) Stamp(ctx context.Context) (string, error) {
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return "", fmt.Errorf("create key directory: %w", err)
	}
	if err := c.Check(ctx); err != nil {
		return "", err
	}
	n, _, err := readMarker(c.dir)
	switch {
	case err != nil:
		return "", err
	case n == nil:
		return "", fmt.Errorf("%s has no %s; it must be writable", c.dir, File)
	}
	r, err := c.read(ctx, n, location{})
	if err != nil || r.confirmed == nil {
		return n.Directory.String(), err
	}
	return fmt.Sprintf("%s/%d", n.Directory, r.confirmed.UnixMicro()), nil
}

func (c *Checker) compareBoth(ctx context.Context) error {
	l, err := locate(c.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // there are no keys yet
	}
	if err == nil {
		err = c.check(ctx, l)
	}
	var mismatch *MismatchError
	if err != nil && !errors.As(err, &mismatch) {
		err = fmt.Errorf("compare key directory and database: %w", err)
	}
	return err
}

// Close records the end, so that no restore lacks a signature unnoticed, and leaves the
// keys to others.
func (c *Checker) Close(ctx context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next = time.Time{}
	if err := c.compareBoth(ctx); err != nil {
		c.log.Debug("key directory not recorded", "err", err)
	}
	c.claim.release()
}

func (c *Checker) check(ctx context.Context, l location) error {
	n, file, err := readMarker(c.dir)
	var found *MismatchError
	if err != nil && !errors.As(err, &found) {
		return err
	}
	r, err := c.read(ctx, n, l)
	if err != nil {
		return err
	}
	if found == nil {
		found = c.compare(n, file, r, l)
	}
	if err := c.unconfirmed(found, r.confirmed); err != nil {
		c.claim.release()
		return err
	}
	if c.claim.server != r.running {
		if err := c.exclude(r); err != nil {
			return err
		}
		return c.check(ctx, l) // others may have signed until now
	}
	if r.now.Before(c.next) && (found == nil || !l.writable) {
		return nil
	}
	if found != nil {
		c.log.Info("key directory accepted: an operator confirmed that no other copy signs", "reason", found.Reason)
		n = nil // its original, if that has the same database, stays valid
	}
	if err := c.save(ctx, n, r.here, l); err != nil {
		return err
	}
	c.since, c.next = time.Time{}, r.now.Add(markEvery)
	return nil
}

// exclude keeps processes with another copy of the database from the keys.
func (c *Checker) exclude(r row) error {
	ok, err := c.claim.acquire(c.dir, r.running)
	if err != nil || ok {
		return err
	}
	c.since = r.now // what an operator confirmed until now was not so
	return &MismatchError{
		Reason: fmt.Sprintf("another node that runs signs with the keys of %s, but not with this database", c.dir),
		remedy: "stop it, or give this node keys of its own",
	}
}

// unconfirmed returns what was found, with what to do, unless an operator confirmed since
// that no other copy signs.
func (c *Checker) unconfirmed(found *MismatchError, confirmed *time.Time) error {
	if found == nil {
		c.since = time.Time{}
		return nil
	}
	if c.since.IsZero() {
		c.since = found.since
	}
	if confirmed != nil && confirmed.After(c.since) {
		return nil
	}
	found.remedy = fmt.Sprintf(
		"another copy may have signed, or may still sign, with the same keys: make sure that none will, "+
			"then run `smeshery identity quarantine --data-dir %s` (with --moved if no copy ran since)",
		filepath.Dir(c.dir))
	return found
}

func (c *Checker) read(ctx context.Context, n *marker, l location) (r row, err error) {
	var directory *uuid.UUID
	var leases []string
	if n != nil {
		directory = &n.Directory
	} else if l.writable {
		leases = c.leases()
	}
	err = c.db.QueryRow(ctx, statement("read"), directory, leases).Scan(&r.id, &r.server, &r.checked, &r.confirmed,
		&r.here, &r.running, &r.now, &r.auditRows, &r.machine, &r.place, &r.seen, &r.markers, &r.guarded)
	return r, err
}

// compare returns the first mismatch.
func (c *Checker) compare(n *marker, file string, r row, l location) *MismatchError {
	mismatch := func(since time.Time, format string, args ...any) *MismatchError {
		return &MismatchError{Reason: fmt.Sprintf(format, args...), since: since}
	}
	path := filepath.Join(c.dir, File)
	checked := r.id != nil && *r.server != ""
	switch {
	case checked && *r.server != r.here:
		return mismatch(*r.checked, "the database was restored or copied: it was %s and is %s", *r.server, r.here)
	case n == nil && checked && r.guarded:
		return mismatch(*r.checked,
			"%s is missing, though the database has guarded these keys: one of them was restored or copied", path)
	case n == nil:
		return nil // keys that no database has guarded yet
	case r.id == nil || *r.id != n.Database:
		return mismatch(n.CheckedAt, "the keys have signed with another database, which this one knows nothing of")
	case r.auditRows < n.AuditRows:
		return mismatch(n.CheckedAt, "the database lacks rows that it had: its audit ends at %d, not at %d or later",
			r.auditRows, n.AuditRows)
	case r.place == nil:
		return mismatch(n.CheckedAt, "the database was restored: it does not know this directory of keys any more")
	}
	if d := l.differs(location{machine: *r.machine, place: *r.place}); d != "" {
		return mismatch(*r.seen, "the directory of keys was copied or moved: %s", d)
	}
	if len(r.markers) > 0 && !slices.ContainsFunc(r.markers, func(known string) bool {
		return samePlace(known, file)
	}) {
		since := *r.seen
		if n.CheckedAt.After(since) {
			since = n.CheckedAt // by the other copy
		}
		return mismatch(since, "%s is not the file that the database knows: the node was restored from a backup, "+
			"or a copy of it used these keys", path)
	}
	return nil
}

// save has both sides record each other. Without an old marker file the directory gets a new id.
func (c *Checker) save(ctx context.Context, old *marker, server string, l location) error {
	n := marker{Directory: uuid.New()}
	if old != nil {
		n.Directory = old.Directory
	}
	directory := &n.Directory
	if !l.writable {
		directory = nil
	}
	err := c.durably(ctx, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, statement("save"), server, directory, l.machine, l.place).Scan(&n.Database,
			&n.CheckedAt, &n.AuditRows)
	})
	if err != nil || !l.writable {
		return err
	}
	return n.write(c.dir, func(file string) error {
		return c.durably(ctx, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, statement("announce"), n.Directory, file)
			return err
		})
	})
}

// durably commits to disk, also rows that were visible before.
func (c *Checker) durably(ctx context.Context, f func(pgx.Tx) error) error {
	return store.InTx(ctx, c.db, func(tx pgx.Tx) error {
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		return f(tx)
	})
}

// ConfirmTx states that no other copy of the keys signs, nor will: what a Check found
// until now is accepted. Whoever confirms quarantines what copies may have signed.
func ConfirmTx(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, statement("confirm")); err != nil {
		return fmt.Errorf("confirm installation: %w", err)
	}
	return nil
}
