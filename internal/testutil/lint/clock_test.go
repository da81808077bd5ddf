package lint

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// serverClock matches each way in which SQL can read the server's clock, except through the schema clock.
var serverClock = regexp.MustCompile(`(?i)(?:^|[^.\w]|pg_catalog\.)(` +
	`(?:now|timeofday|(?:clock|statement|transaction)_timestamp)\s*\(\s*\)|` +
	`(?:current_(?:date|time|timestamp)|localtime|localtimestamp)\b|` +
	`age\([^,()]*\)|` +
	`'(?:now|today|tomorrow|yesterday)')`)

var readersOfServerClock = []string{
	// These define the functions of the schema clock, and record when migrations were really applied.
	"internal/platform/store/sql/clock.sql",
	"internal/platform/store/migrate.go",
	// These compare with the times in pg_stat_activity.
	"internal/domain/read/health/sql/locks.sql",
	"internal/platform/store/sql/server.sql",
	"internal/platform/store/sql/sessions.sql",
}

// No test could move the time of a statement that reads the server's clock directly (docs/development/testing.md).
func TestSQL_ReadsTimeThroughSchemaClock(t *testing.T) {
	check := func(path, text string) {
		if slices.Contains(readersOfServerClock, path) {
			return
		}
		for _, match := range serverClock.FindAllStringSubmatch(text, -1) {
			t.Errorf("%s has %s; use clock.now(), clock.statement_timestamp() or clock.clock_timestamp()",
				path, match[1])
		}
	}
	for path, text := range sqlFiles(t) {
		check(path, text)
	}
	for _, f := range sources(t) {
		if f.isProgram() {
			f.eachString(func(text string) { check(f.path, text) })
		}
	}
}

func TestServerClock_MatchesOnlyDirectReads(t *testing.T) {
	for _, direct := range []string{
		"now()", "(NOW ())", "pg_catalog.now()", "x < clock_timestamp()", "DEFAULT current_date", "'now'::date",
		"CURRENT_TIMESTAMP", "transaction_timestamp()", "age(seen)",
	} {
		require.Regexp(t, serverClock, direct)
	}
	for _, other := range []string{"clock.now()", "clock.clock_timestamp()", "-- name: now", "age(ended, began)"} {
		require.NotRegexp(t, serverClock, other)
	}
}
