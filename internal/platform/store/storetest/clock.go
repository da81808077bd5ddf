package storetest

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
)

// clockStart is far from the present, so that a comparison with the machine's time gives a wrong result at once.
var clockStart = time.Date(2040, time.January, 1, 0, 0, 0, 0, time.UTC)

// replaceClock has the functions of the schema clock read a table. It keeps all moves with their real times, so that
// a transaction or a statement that has begun before a move continues with the time at which it began.
const replaceClock = `
CREATE TABLE clock.moves (
	made_at timestamptz PRIMARY KEY DEFAULT pg_catalog.clock_timestamp(),
	shows   timestamptz NOT NULL
);
GRANT SELECT ON clock.moves TO PUBLIC;

CREATE OR REPLACE FUNCTION clock.now() RETURNS timestamptz LANGUAGE sql STABLE
RETURN (SELECT shows FROM clock.moves WHERE made_at <= pg_catalog.now() ORDER BY made_at DESC LIMIT 1);

CREATE OR REPLACE FUNCTION clock.statement_timestamp() RETURNS timestamptz LANGUAGE sql STABLE
RETURN (SELECT shows FROM clock.moves WHERE made_at <= pg_catalog.statement_timestamp() ORDER BY made_at DESC LIMIT 1);

CREATE OR REPLACE FUNCTION clock.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE
RETURN (SELECT shows FROM clock.moves ORDER BY made_at DESC LIMIT 1);`

// Clock stops the time of a migrated database, and returns the clock that moves it. Call it once for a database,
// before anything is written to it. url logs in as the superuser.
func Clock(t TB, url string) *clocktest.Manual {
	t.Helper()
	admin := Open(t, url, "")
	if _, err := admin.Exec(t.Context(), replaceClock); err != nil {
		t.Fatalf("replace the functions of the schema clock: %v", err)
	}
	clock := clocktest.At(clockStart)
	clock.OnMove(func(now time.Time) {
		if _, err := admin.Exec(context.Background(), "INSERT INTO clock.moves (shows) VALUES ($1)", now); err != nil {
			t.Errorf("move the time of the database: %v", err)
		}
	})
	clock.Set(clockStart)
	return clock
}
