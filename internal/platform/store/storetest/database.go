package storetest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

const (
	adminDatabase  = "storetest"
	testPrefix     = "test_"
	templatePrefix = "template_"
)

// TB is a test or a benchmark.
type TB = testing.TB

// DB creates a database with the schemas and returns a pool with the writer role of the first
// one; without schemas, the pool logs in as the superuser.
func DB(t TB, schemas ...store.Schema) *store.DB {
	t.Helper()
	first := ""
	if len(schemas) > 0 {
		first = schemas[0].Name
	}
	return Open(t, URL(t, schemas...), first)
}

// Open returns a pool for a database of URL, with the writer role of a schema, or the role of the
// superuser if schema is empty. It is closed after the test.
func Open(t TB, url, schema string) *store.DB {
	t.Helper()
	if schema != "" {
		url = Services(t, url)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	db, err := store.Open(ctx, store.Config{URL: url, Schema: schema})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	return db
}

// Services returns the URL for services: without a user, so that each logs in as its own role.
func Services(t TB, url string) string {
	t.Helper()
	url, err := store.WithoutUser(url)
	if err != nil {
		t.Fatal(err)
	}
	return url
}

var serial atomic.Int64

// URL creates a database with the schemas and returns its URL for the superuser. It is dropped
// after the test.
func URL(t TB, schemas ...store.Schema) string {
	t.Helper()
	s, err := once()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	template, err := s.template(ctx, schemas)
	if err != nil {
		t.Fatal(err)
	}
	return s.create(t, template)
}

// Copy creates a copy of a database of URL, and returns its URL. It closes all connections to
// the original, which must not be used meanwhile.
func Copy(t TB, from string) string {
	t.Helper()
	s, err := once()
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(from)
	if err != nil {
		t.Fatal(err)
	}
	name := path.Base(u.Path)
	// Postgres copies only databases without connections, and clients reconnect at once.
	for _, statement := range []string{
		"ALTER DATABASE " + name + " ALLOW_CONNECTIONS false",
		"SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '" + name + "'",
	} {
		if err := s.exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	defer func() {
		if err := s.exec(context.Background(), "ALTER DATABASE "+name+" ALLOW_CONNECTIONS true"); err != nil {
			t.Error(err)
		}
	}()
	return s.create(t, name)
}

// create creates a database for a test and returns its URL.
func (s *shared) create(t TB, template string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	name := testPrefix + strconv.Itoa(os.Getpid()) + "_" + strconv.FormatInt(serial.Add(1), 10)
	// By default each page would also be written to the WAL.
	if err := s.exec(ctx, "CREATE DATABASE "+name+" STRATEGY FILE_COPY TEMPLATE "+template); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.exec(context.Background(), "DROP DATABASE IF EXISTS "+name+" WITH (FORCE)"); err != nil {
			t.Error(err)
		}
	})
	return s.url(name)
}

// Server starts a separate server with production settings, except those given. It is stopped
// after the test, which may also stop it earlier.
func Server(t TB, dir string, settings map[string]string) *postgres.Server {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	server, err := postgres.Start(ctx, postgres.Config{Dir: dir, Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Stop(context.Background()) })
	return server
}

// template returns the name of a template database with these schemas.
func (s *shared) template(ctx context.Context, schemas []store.Schema) (string, error) {
	if len(schemas) == 0 {
		return "template0", nil
	}
	sum, err := fingerprint(schemas)
	if err != nil {
		return "", err
	}
	name := templatePrefix + sum
	if _, ok := s.templates.Load(name); ok {
		return name, nil
	}
	conn, err := pgx.Connect(ctx, s.admin)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close(context.Background()) }()
	// Held until the connection closes: other binaries may create the same template.
	if _, err := conn.Exec(ctx, "SELECT pg_advisory_lock(hashtextextended($1, 0))", name); err != nil {
		return "", err
	}
	var ready bool
	err = conn.QueryRow(ctx, "SELECT datistemplate FROM pg_database WHERE datname = $1", name).Scan(&ready)
	if ready {
		s.templates.Store(name, true)
		return name, nil
	}
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return "", err
	}
	for _, sql := range []string{"DROP DATABASE IF EXISTS " + name, "CREATE DATABASE " + name + " TEMPLATE template0"} {
		if _, err := conn.Exec(ctx, sql); err != nil {
			return "", err
		}
	}
	if err := store.Migrate(ctx, s.url(name), schemas...); err != nil {
		return "", err
	}
	// Without this mark, an incomplete template is created again.
	_, err = conn.Exec(ctx, "ALTER DATABASE "+name+" IS_TEMPLATE true")
	return name, err
}

// fingerprint returns a hash of the schemas and their migrations.
func fingerprint(schemas []store.Schema) (string, error) {
	h := sha256.New() // writing to a hash never fails
	_, _ = fmt.Fprintln(h, "v4, with the schema clock")
	for _, s := range schemas {
		_, _ = fmt.Fprintf(h, "schema %q %q\n", s.Name, s.AppendOnly)
		for _, p := range s.Parts {
			_, _ = fmt.Fprintf(h, "part %q\n", p.Name)
			err := fs.WalkDir(p.Files, ".", func(path string, d fs.DirEntry, err error) error {
				if err != nil || d.IsDir() {
					return err
				}
				b, err := fs.ReadFile(p.Files, path)
				_, _ = fmt.Fprintf(h, "%q %x\n", path, sha256.Sum256(b))
				return err
			})
			if err != nil {
				return "", err
			}
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:12]), nil
}

func (s *shared) exec(ctx context.Context, sql string) (err error) {
	var conn *pgx.Conn
	select {
	case conn = <-s.idle:
	default:
		if conn, err = pgx.Connect(ctx, s.admin); err != nil {
			return err
		}
	}
	if _, err := conn.Exec(ctx, sql); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", sql, err), conn.Close(ctx))
	}
	// After a slow write, pgx leaves a goroutine reading the connection, which leaktest would report.
	if err := conn.PgConn().SyncConn(ctx); err != nil {
		return errors.Join(err, conn.Close(ctx))
	}
	select {
	case s.idle <- conn:
		return nil
	default:
		return conn.Close(ctx)
	}
}

// dropOld drops databases of earlier runs. No other binary uses the server yet.
func dropOld(ctx context.Context, admin string) error {
	conn, err := pgx.Connect(ctx, admin)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.Background()) }()
	rows, err := conn.Query(ctx, "SELECT datname FROM pg_database WHERE starts_with(datname, $1)", testPrefix)
	if err != nil {
		return err
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return err
	}
	for _, name := range names {
		if _, err := conn.Exec(ctx, "DROP DATABASE IF EXISTS "+name+" WITH (FORCE)"); err != nil {
			return err
		}
	}
	return nil
}

func urlOf(socketDir, database string) string {
	return "postgres:///" + database + "?" + url.Values{"host": {socketDir}, "user": {"smeshery"}}.Encode()
}
