package store_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// The events are days apart, so that the estimate of the planner does not move between two statements.
var timed = schema("timed", fstest.MapFS{"0001_init.up.sql": file(`
CREATE TABLE event (at timestamptz PRIMARY KEY DEFAULT clock.clock_timestamp());
INSERT INTO event SELECT clock.now() - n * interval '1 day' FROM generate_series(1, 5000) AS n;
ANALYZE event;`)})

func explain(t *testing.T, db *store.DB, sql string) string {
	t.Helper()
	lines, err := store.Query[string](t.Context(), db, "EXPLAIN (VERBOSE) "+sql).All()
	require.NoError(t, err)
	return strings.Join(lines, "\n")
}

func TestClock_ChangesNoPlan(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, timed)
	for function, access := range map[string]string{
		"now()":                 "Index Cond",
		"statement_timestamp()": "Index Cond",
		"clock_timestamp()":     "Seq Scan", // it differs for each row
	} {
		const recent = "SELECT at FROM event WHERE at > -interval '60 days' + "
		plan := explain(t, db, recent+"clock."+function)
		require.Equal(t, explain(t, db, recent+"pg_catalog."+function), plan)
		require.Contains(t, plan, access)
	}
	require.Contains(t, explain(t, db, "INSERT INTO event DEFAULT VALUES"), "Output: clock_timestamp()")

	// The planner looks at these properties before it replaces a function with its body.
	same, err := store.Query[string](t.Context(), db, `
		SELECT ours.proname::text FROM pg_proc AS ours
		JOIN pg_proc AS theirs USING (proname, provolatile, proparallel)
		WHERE ours.pronamespace = 'clock'::regnamespace AND theirs.pronamespace = 'pg_catalog'::regnamespace`).All()
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"now", "statement_timestamp", "clock_timestamp"}, same)
}

func TestClock_NoServiceCanMoveIt(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, timed)
	// Managed servers have no event trigger that refuses all DDL of services, so the privileges must suffice.
	_, err := storetest.Open(t, url, "").Exec(t.Context(), "DROP EVENT TRIGGER smeshery_refuse_ddl")
	require.NoError(t, err)
	writer := storetest.Open(t, url, "timed")
	const denied = "42501"
	for _, sql := range []string{
		"CREATE OR REPLACE FUNCTION clock.now() RETURNS timestamptz RETURN 'epoch'::timestamptz",
		"CREATE FUNCTION clock.now(other int = 0) RETURNS timestamptz RETURN 'epoch'::timestamptz",
		"ALTER FUNCTION clock.clock_timestamp() IMMUTABLE",
		"DROP SCHEMA clock CASCADE",
	} {
		_, err := writer.Exec(t.Context(), sql)
		require.Equal(t, denied, store.Code(err), sql)
	}
}

func TestMigrate_RestoresPrivilegesOfClock(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, timed)
	_, err := storetest.Open(t, url, "").Exec(t.Context(),
		"REVOKE ALL ON SCHEMA clock FROM PUBLIC; REVOKE ALL ON ALL FUNCTIONS IN SCHEMA clock FROM PUBLIC")
	require.NoError(t, err)
	require.NoError(t, store.Migrate(t.Context(), url, timed))

	reader, err := store.Open(t.Context(), store.Config{URL: storetest.Services(t, url), ReadOnly: true})
	require.NoError(t, err)
	defer reader.Close()
	isReal, err := store.Query[bool](t.Context(), reader, "SELECT clock.now() = now()").One()
	require.NoError(t, err)
	require.True(t, isReal)
}
