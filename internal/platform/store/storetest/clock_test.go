package storetest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// times are the results of the three functions.
type times struct{ Transaction, Statement, Clock time.Time }

func readTimes(t *testing.T, db store.Querier) times {
	t.Helper()
	read, err := store.Query[times](t.Context(), db,
		"SELECT clock.now(), clock.statement_timestamp(), clock.clock_timestamp()").One()
	require.NoError(t, err)
	return times{read.Transaction.UTC(), read.Statement.UTC(), read.Clock.UTC()}
}

func TestClock_MovesTheDatabaseButNotTheStartOfATransaction(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, notes)
	clock, db := storetest.Clock(t, url), storetest.Open(t, url, "notes")
	start := clock.Now()
	tx, err := db.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	require.Equal(t, times{start, start, start}, readTimes(t, tx))

	clock.Advance(time.Hour)
	later := start.Add(time.Hour)
	require.Equal(t, later, clock.Now())
	require.Equal(t, times{start, later, later}, readTimes(t, tx))
	require.Equal(t, times{later, later, later}, readTimes(t, db))
}

func TestClock_SurvivesAMigrationAndConcernsOneDatabase(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, notes)
	clock := storetest.Clock(t, url)
	require.NoError(t, store.Migrate(t.Context(), url, notes))
	require.Equal(t, clock.Now(), readTimes(t, storetest.Open(t, url, "notes")).Clock)
	require.WithinDuration(t, time.Now(), readTimes(t, storetest.DB(t, notes)).Clock, time.Hour)
}
