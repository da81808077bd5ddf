package storetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

// shared is the connection to the server that all test binaries share.
type shared struct {
	admin string // URL of the database from which others are created
	url   func(database string) string
	hold  *os.File // the server runs while this is locked
	// A new connection costs the server a process, so these two save three processes for each database.
	idle      chan *pgx.Conn // to admin
	templates sync.Map       // the names of those that are known to be ready
}

// once joins the shared server, once per test binary.
var once = sync.OnceValues(join)

// disposable has fast settings without durability.
var disposable = map[string]string{
	"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off",
	"shared_buffers": "128MB", "max_connections": "400", "autovacuum": "off",
	"max_wal_size": "1GB", "wal_compression": "off", "log_min_messages": "fatal",
}

// join starts the shared server if it is not running, and locks it until this process exits.
func join() (*shared, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	dir := filepath.Join(os.TempDir(), "smeshery-storetest-"+strconv.Itoa(os.Getuid()))
	if err := ownDir(dir); err != nil {
		return nil, err
	}
	// Only one binary at a time may start the server.
	control, err := lock(filepath.Join(dir, "control.lock"), syscall.LOCK_EX)
	if err != nil {
		return nil, err
	}
	defer func() { _ = control.Close() }()
	// With this lock the server does not stop. If it is stopping, this waits for it.
	users := filepath.Join(dir, "users.lock")
	hold, err := lock(users, syscall.LOCK_SH)
	if err != nil {
		return nil, err
	}
	s := &shared{hold: hold, idle: make(chan *pgx.Conn, 2)}
	note := filepath.Join(dir, "socket")
	if b, err := os.ReadFile(note); err == nil {
		s.url = func(db string) string { return urlOf(string(b), db) }
		s.admin = s.url(adminDatabase)
		if ping(ctx, s.admin) == nil {
			return s, nil
		}
	}
	server, err := startShared(ctx, filepath.Join(dir, "pg"), users)
	if err != nil {
		_ = hold.Close()
		return nil, fmt.Errorf("tests need PostgreSQL: %w", err)
	}
	s.url = server.URL
	s.admin = server.URL(adminDatabase)
	if err := dropOld(ctx, s.admin); err != nil {
		return nil, err
	}
	return s, os.WriteFile(note, []byte(server.SocketDir()), 0o600)
}

// startShared starts the server. If it does not start with the existing data, that is deleted.
func startShared(ctx context.Context, dir, users string) (*postgres.Server, error) {
	cfg := postgres.Config{Dir: dir, Database: adminDatabase, Settings: disposable, WhileLocked: users}
	server, err := postgres.Start(ctx, cfg)
	retryIsUseless := errors.Is(err, postgres.ErrNotInstalled) || errors.Is(err, postgres.ErrInUse)
	if err == nil || retryIsUseless {
		return server, err
	}
	if rmErr := os.RemoveAll(dir); rmErr != nil {
		return nil, errors.Join(err, rmErr)
	}
	return postgres.Start(ctx, cfg)
}

// ownDir creates a directory that only this user can write. It returns an error if another
// user created it.
func ownDir(dir string) error {
	if err := os.Mkdir(dir, 0o711); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	st, err := os.Lstat(dir)
	if err != nil {
		return err
	}
	sys, ok := st.Sys().(*syscall.Stat_t)
	isOurDirectory := ok && st.IsDir() && int(sys.Uid) == os.Getuid()
	if !isOurDirectory {
		return fmt.Errorf("%s belongs to another user", dir)
	}
	return os.Chmod(dir, 0o711)
}

// lock opens and locks a file. Closing it, or the end of the process, releases the lock.
func lock(path string, how int) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	for {
		err := syscall.Flock(int(f.Fd()), how)
		if err == nil {
			return f, nil
		}
		if !errors.Is(err, syscall.EINTR) {
			_ = f.Close()
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
	}
}

func ping(ctx context.Context, url string) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	return conn.Close(ctx)
}
