package test

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// For an epoch each flush of Postgres's log takes 100 ms, which is most of a round of hare. Nothing is
// lost or signed twice, and the network recovers.
func TestSlowDisk(t *testing.T) {
	s, _, db := newOuterServers(t)
	s.start()
	s.healthy(4)
	before := s.states()
	before = before[:len(before)-2] // the votes for the last ones are still to come

	db.configure("SET commit_siblings = 0", "SET commit_delay = 100000")
	s.awaitLayer(s.status().Current + quickPerEpoch)
	db.configure("RESET commit_delay")
	back := s.status()
	s.reach(back.Current + 4)
	s.healthy(4)
	t.Logf("the disk is fast again in layer %d, with layer %d applied; healthy in layer %d",
		back.Current, back.Applied, s.status().Current)
	require.Equal(t, before, s.states()[:len(before)])
	require.Zero(t, s.malicious())
}

// configure changes settings of the running server.
func (p *outerPostgres) configure(changes ...string) {
	p.t.Helper()
	ctx := p.t.Context()
	conn, err := pgx.Connect(ctx, p.server.URL(p.server.Database()))
	require.NoError(p.t, err)
	defer conn.Close(ctx)
	for _, change := range changes {
		_, err = conn.Exec(ctx, "ALTER SYSTEM "+change)
		require.NoError(p.t, err)
	}
	_, err = conn.Exec(ctx, "SELECT pg_reload_conf()")
	require.NoError(p.t, err)
}
