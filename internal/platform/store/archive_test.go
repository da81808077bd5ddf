package store_test

import (
	"context"
	"errors"
	"testing"
	"testing/fstest"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

var guarded = schema("alpha", fstest.MapFS{"0001_init.up.sql": file(`
CREATE TABLE lost (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int);
CREATE INDEX lost_n ON lost (n);
CREATE TABLE kept (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int);
CREATE FUNCTION stays() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'it stays'; END $$;
CREATE TRIGGER stays BEFORE DELETE ON kept FOR EACH STATEMENT EXECUTE FUNCTION stays();`)})

func onlyKept(table string) bool { return table == "kept" }

func renew(t *testing.T, url string, s store.Schema, archive string, end error) error {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = conn.Close(context.Background()) }()
	return store.InTx(t.Context(), conn, func(tx pgx.Tx) error {
		return errors.Join(s.ArchiveTx(t.Context(), tx, archive, onlyKept), end)
	})
}

func count(t *testing.T, db *store.DB, sql string) (n int) {
	t.Helper()
	require.NoError(t, db.QueryRow(t.Context(), sql).Scan(&n))
	return n
}

func TestArchiveTx(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, guarded)
	writer, admin := storetest.Open(t, url, "alpha"), storetest.Open(t, url, "")
	fill := func() {
		_, err := writer.Exec(t.Context(),
			"WITH l AS (INSERT INTO lost (n) VALUES (1), (2)) INSERT INTO kept (n) VALUES (1), (2)")
		require.NoError(t, err)
	}
	fill()

	errCrash := errors.New("crash")
	require.ErrorIs(t, renew(t, url, guarded, "archive", errCrash), errCrash)
	require.Equal(t, 2, count(t, writer, "SELECT count(*) FROM lost"), "rolled back")

	for i, archive := range []string{"archive", "archive_2"} {
		require.NoError(t, renew(t, url, guarded, archive, nil))
		require.NoError(t, store.Check(t.Context(), writer, guarded))
		require.Zero(t, count(t, writer, "SELECT count(*) FROM lost"))
		require.Equal(t, 2, count(t, admin, "SELECT count(*) FROM "+archive+".lost"))
		require.Equal(t, 2*(i+1), count(t, writer, "SELECT max(id) FROM kept"), "the sequence continues")
		// Dropping the archive does not drop the trigger.
		_, err := admin.Exec(t.Context(), "DROP SCHEMA "+archive+" CASCADE")
		require.NoError(t, err)
		_, err = writer.Exec(t.Context(), "DELETE FROM kept")
		require.ErrorContains(t, err, "it stays")
		fill()
	}
	require.NoError(t, store.Migrate(t.Context(), url, guarded))
}

func TestArchiveTx_OtherVersion(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, alpha)
	require.ErrorIs(t, renew(t, url, alpha2, "archive", nil), store.ErrSchemaTooOld)
	require.ErrorIs(t, renew(t, url, beta, "archive", nil), store.ErrSchemaTooOld)
	newer := storetest.URL(t, alpha2)
	require.ErrorIs(t, renew(t, newer, alpha, "archive", nil), store.ErrSchemaTooNew)
	require.ErrorContains(t, renew(t, url, alpha, "No Name", nil), "lower-case")
}
