package store_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func file(sql string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(sql)} }

func schema(name string, files fstest.MapFS) store.Schema {
	return store.Schema{Name: name, Parts: []store.Part{{Name: name, Files: files}}}
}

var (
	first  = file("CREATE TABLE thing (id bytea PRIMARY KEY CHECK (octet_length(id) = 8), layer bigint NOT NULL)")
	second = file("ALTER TABLE thing ADD COLUMN note text NOT NULL DEFAULT ''")

	alpha  = schema("alpha", fstest.MapFS{"0001_init.up.sql": first})
	alpha2 = schema("alpha", fstest.MapFS{"0001_init.up.sql": first, "0002_note.up.sql": second})
	beta   = schema("beta", fstest.MapFS{"0001_init.up.sql": first})
)

func id(n int) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func TestMigrate_Idempotent(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	require.NoError(t, store.Migrate(t.Context(), url, alpha))
	require.NoError(t, store.Migrate(t.Context(), url, alpha2))
	require.NoError(t, store.Migrate(t.Context(), url, alpha2))
	db := storetest.Open(t, url, "alpha")
	require.NoError(t, store.Check(t.Context(), db, alpha2))
	_, err := db.Exec(t.Context(), "INSERT INTO thing (id, layer, note) VALUES ($1, 1, 'x')", id(1))
	require.NoError(t, err)
}

func TestMigrate_Concurrent(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	errs := make([]error, 6)
	var wg sync.WaitGroup
	for i := range errs {
		wg.Go(func() { errs[i] = store.Migrate(t.Context(), url, alpha2, beta) })
	}
	wg.Wait()
	require.NoError(t, errors.Join(errs...))
}

func TestCheck_ComparesMigrations(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha, beta)
	db := storetest.Open(t, url, "alpha")
	require.NoError(t, store.Check(t.Context(), db, alpha))
	require.ErrorIs(t, store.Check(t.Context(), db, alpha2), store.ErrSchemaTooOld)
	db.Close() // the server ends its sessions a moment later
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		assert.NoError(c, store.Migrate(t.Context(), url, alpha2))
	}, time.Minute, 20*time.Millisecond)
	db = storetest.Open(t, url, "alpha")

	edited := schema("alpha", fstest.MapFS{
		"0001_init.up.sql": file("CREATE TABLE other (id int)"), "0002_note.up.sql": second,
	})
	require.ErrorIs(t, store.Check(t.Context(), db, edited), store.ErrMigrationEdited)
}

func TestCheck_RefusesEachNewerSchema(t *testing.T) {
	t.Parallel()
	withPart := alpha
	withPart.Parts = append([]store.Part{{Name: "extra", Files: fstest.MapFS{"0001_a.up.sql": file("SELECT")}}},
		alpha.Parts...)
	for name, newer := range map[string]store.Schema{"a column": alpha2, "a part": withPart} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := storetest.URL(t, alpha, beta)
			require.NoError(t, store.Migrate(t.Context(), url, newer))
			require.ErrorIs(t, store.Migrate(t.Context(), url, beta2, alpha), store.ErrSchemaTooNew)
			db := storetest.Open(t, url, "alpha")
			require.ErrorIs(t, store.Check(t.Context(), db, alpha), store.ErrSchemaTooNew)
			require.NoError(t, store.CheckAll(t.Context(), db, newer, beta), "the refused program has migrated nothing")
			require.ErrorIs(t, store.CheckAll(t.Context(), db, newer), store.ErrSchemaTooNew, "beta is unknown")
		})
	}
}

// Release 0.4.0 refuses a schema only if the column oldest names a migration that it lacks.
func TestMigrate_ExcludesRelease040(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, alpha2)
	oldest, err := store.Query[int](t.Context(), db, "SELECT oldest FROM schema_version ORDER BY version").All()
	require.NoError(t, err)
	require.Equal(t, []int{1, 2}, oldest)
}

func TestCheck_EmptyDatabase(t *testing.T) {
	t.Parallel()
	db := storetest.Open(t, storetest.URL(t), "")
	require.ErrorIs(t, store.Check(t.Context(), db, alpha), store.ErrSchemaTooOld)
}

func TestMigrate_RollsBack(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	broken := schema("alpha", fstest.MapFS{"0001_init.up.sql": first, "0002_bad.up.sql": file("CREATE TABLE oops (")})
	require.ErrorContains(t, store.Migrate(t.Context(), url, broken), "0002_bad")
	require.NoError(t, store.Migrate(t.Context(), url, alpha2))
}

func TestMigrate_InvalidFiles(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	gap := schema("alpha", fstest.MapFS{"0001_init.up.sql": first, "0003_gap.up.sql": second})
	require.ErrorContains(t, store.Migrate(t.Context(), url, gap), "expected 0002")
	require.ErrorContains(t, store.Migrate(t.Context(), url, schema("alpha", fstest.MapFS{})), "no NNNN")
	require.ErrorContains(t, store.Migrate(t.Context(), url, schema("Al;pha", nil)), "schema name")
}

func TestOpen_OnlyWriterWrites(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha, beta)
	db := storetest.Open(t, url, "alpha")
	_, err := db.Exec(t.Context(), "INSERT INTO thing VALUES ($1, 1)", id(1))
	require.NoError(t, err)

	const denied = "42501"
	for _, sql := range []string{
		"INSERT INTO beta.thing VALUES ('12345678', 1)",
		"DELETE FROM beta.thing",
		"DROP TABLE thing",
		"CREATE TABLE mine (n int)",
		"DELETE FROM schema_version",
	} {
		_, err := db.Exec(t.Context(), sql)
		require.Equal(t, denied, store.Code(err), sql)
	}
	var n int
	require.NoError(t,
		storetest.Open(t, url, "beta").QueryRow(t.Context(), "SELECT count(*) FROM alpha.thing").Scan(&n))
	require.Equal(t, 1, n)
}

func TestOpen_ReadOnly(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha)
	db, err := store.Open(t.Context(), store.Config{URL: storetest.Services(t, url), Schema: "alpha", ReadOnly: true})
	require.NoError(t, err)
	defer db.Close()
	var n int
	require.NoError(t, db.QueryRow(t.Context(), "SELECT count(*) FROM thing").Scan(&n))
	_, err = db.Exec(t.Context(), "INSERT INTO thing VALUES ('12345678', 1)")
	require.Error(t, err)
}

func TestInTx(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, alpha)
	ctx := t.Context()
	insert := func(n int) func(pgx.Tx) error {
		return func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, "INSERT INTO thing VALUES ($1, 1)", id(n))
			return err
		}
	}
	require.NoError(t, store.InTx(ctx, db, insert(1)))
	stop := errors.New("stop")
	require.ErrorIs(t, store.InTx(ctx, db, func(tx pgx.Tx) error { return errors.Join(insert(2)(tx), stop) }), stop)
	require.PanicsWithValue(t, "boom", func() {
		_ = store.InTx(ctx, db, func(tx pgx.Tx) error { _ = insert(3)(tx); panic("boom") })
	})
	require.Equal(t, "23505", store.Code(store.InTx(ctx, db, insert(1)))) // unique violation
	var n int
	require.NoError(t, db.QueryRow(ctx, "SELECT count(*) FROM thing").Scan(&n))
	require.Equal(t, 1, n)
	require.Zero(t, db.Stat().AcquiredConns())
}

func TestInTx_CommitUnknown(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, alpha)
	ctx := t.Context()
	err := store.InTx(ctx, db, func(tx pgx.Tx) error { return tx.Conn().PgConn().Conn().Close() })
	require.ErrorIs(t, err, store.ErrCommitUnknown)
}

func TestInTx_CommitFailed(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t)
	deferred := schema("alpha", fstest.MapFS{
		"0001_init.up.sql": file("CREATE TABLE u (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)"),
	})
	require.NoError(t, store.Migrate(t.Context(), url, deferred))
	err := store.InTx(t.Context(), storetest.Open(t, url, "alpha"), func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), "INSERT INTO u VALUES (1), (1)")
		return err
	})
	require.Equal(t, "23505", store.Code(err)) // unique violation
	require.NotErrorIs(t, err, store.ErrCommitUnknown)
}

func TestRetryTx_ConcurrentWriters(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, alpha)
	ctx := t.Context()
	_, err := db.Exec(ctx, "INSERT INTO thing VALUES ($1, 0)", id(1))
	require.NoError(t, err)
	var wg sync.WaitGroup
	errs := make([]error, 3)
	for i := range errs {
		wg.Go(func() {
			errs[i] = store.RetryTx(ctx, db, func(tx pgx.Tx) error {
				if _, err := tx.Exec(ctx, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"); err != nil {
					return err
				}
				var n int
				if err := tx.QueryRow(ctx, "SELECT layer FROM thing").Scan(&n); err != nil {
					return err
				}
				_, err := tx.Exec(ctx, "UPDATE thing SET layer = $1", n+1)
				return err
			})
		})
	}
	wg.Wait()
	require.NoError(t, errors.Join(errs...))
	var n int
	require.NoError(t, db.QueryRow(ctx, "SELECT layer FROM thing").Scan(&n))
	require.Equal(t, 3, n)
}

func TestRequireDurable(t *testing.T) {
	t.Parallel()
	db := storetest.Open(t, storetest.URL(t, alpha)+"&synchronous_commit=off", alpha.Name)
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		require.NoError(t, store.RequireDurable(t.Context(), tx))
		var v string
		require.NoError(t, tx.QueryRow(t.Context(), "SHOW synchronous_commit").Scan(&v))
		require.Equal(t, "on", v)
		return nil
	}))
}

// The server ends connections to dead machines. It shows these settings only on a TCP connection.
func TestOpen_DeadConnections(t *testing.T) {
	t.Parallel()
	dir, pid := t.TempDir(), os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 64+pid>>16, pid>>8&255, pid&255)
	settings := map[string]string{"listen_addresses": host, "fsync": "off"}
	server := storetest.Server(t, dir, settings)
	require.NoError(t, store.Migrate(t.Context(), server.URL(server.Database()), alpha))
	server.Stop(t.Context())
	rules := []byte("local all all trust\nhost all all 127.0.0.0/8 trust\n")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "data", "pg_hba.conf"), rules, 0o600))
	server = storetest.Server(t, dir, settings)
	url := "postgres:///" + server.Database() + "?sslmode=disable&user=smeshery&host=" + host
	conn, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = conn.Close(context.WithoutCancel(t.Context())) }()
	for _, q := range []store.Querier{conn, storetest.Open(t, url, "alpha")} {
		rows, err := q.Query(t.Context(), `SELECT setting FROM pg_settings WHERE name IN
			('tcp_keepalives_count', 'tcp_keepalives_idle', 'tcp_keepalives_interval', 'tcp_user_timeout')
			ORDER BY name`)
		require.NoError(t, err)
		got, err := pgx.CollectRows(rows, pgx.RowTo[string])
		require.NoError(t, err)
		require.Equal(t, []string{"3", "10", "5", "25000"}, got)
	}
}

// Injected SQL must not have more permissions than the role of the service.
func TestOpen_Superuser(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha, beta)
	db := storetest.Open(t, url, "alpha")
	for _, sql := range []string{"SET ROLE NONE", "RESET ROLE", "RESET SESSION AUTHORIZATION"} {
		_, err := db.Exec(t.Context(), sql)
		require.NoError(t, err)
		_, err = db.Exec(t.Context(), "DELETE FROM beta.thing")
		require.Equal(t, "42501", store.Code(err), sql)
	}
	for _, sql := range []string{
		"SET ROLE smeshery", "SET ROLE smeshery_beta",
		"SET SESSION AUTHORIZATION smeshery", "COPY (SELECT 1) TO PROGRAM 'true'",
		"ALTER ROLE smeshery_alpha SUPERUSER",
		"SET session_replication_role = replica", "ALTER TABLE thing DISABLE TRIGGER ALL",
	} {
		_, err := db.Exec(t.Context(), sql)
		require.Equal(t, "42501", store.Code(err), sql)
	}
	_, err := store.Open(t.Context(), store.Config{URL: url, Schema: "alpha"})
	require.ErrorIs(t, err, store.ErrSuperuser)
	_, err = store.Open(t.Context(), store.Config{URL: url, ReadOnly: true})
	require.ErrorIs(t, err, store.ErrSuperuser)
}

func TestSchema_AppendOnly(t *testing.T) {
	t.Parallel()
	ledger := alpha
	ledger.AppendOnly = []string{"thing"}
	db := storetest.DB(t, ledger)
	_, err := db.Exec(t.Context(), "INSERT INTO thing VALUES ($1, 1) ON CONFLICT DO NOTHING", id(1))
	require.NoError(t, err)
	for _, sql := range []string{"UPDATE thing SET layer = 2", "DELETE FROM thing", "TRUNCATE thing"} {
		_, err := db.Exec(t.Context(), sql)
		require.Equal(t, "42501", store.Code(err), sql)
	}
}

// Services log in with the passwords of the file, if the server requires them.
func TestSetPasswords(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir := t.TempDir()
	server := storetest.Server(t, dir, map[string]string{"fsync": "off"})
	admin := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), admin, alpha, beta))
	file := filepath.Join(t.TempDir(), "pass")
	require.NoError(t, os.WriteFile(file, []byte("# services\n*:*:*:smeshery_beta:chosen"), 0o600))
	for range 2 {
		require.NoError(t, store.SetPasswords(t.Context(), admin, file, alpha, beta))
	}
	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Len(t, strings.Split(strings.TrimSpace(string(raw)), "\n"), 4, "no duplicates")

	rules := filepath.Join(dir, "data", "pg_hba.conf")
	require.NoError(t, os.WriteFile(rules, []byte("local all smeshery trust\nlocal all all scram-sha-256\n"), 0o600))
	_, err = storetest.Open(t, admin, "").Exec(t.Context(), "SELECT pg_reload_conf()")
	require.NoError(t, err)

	services := storetest.Services(t, admin)
	require.Eventually(t, func() bool {
		db, err := store.Open(t.Context(), store.Config{URL: services, Schema: "beta"})
		if err == nil {
			db.Close()
		}
		return err != nil
	}, 10*time.Second, 10*time.Millisecond, "the server requires passwords")
	for _, schema := range []string{"alpha", "beta"} {
		db, err := store.Open(t.Context(), store.Config{URL: services + "&passfile=" + file, Schema: schema})
		require.NoError(t, err)
		db.Close()
	}
}
