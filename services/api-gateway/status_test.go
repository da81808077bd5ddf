package apigateway_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// promptStatus requires a status within five seconds.
func (g *gateway) promptStatus(t *testing.T) *pb.Status {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	began := time.Now()
	reply, err := pb.NewNodeServiceClient(g.conn).GetStatus(ctx, new(pb.GetStatusRequest))
	require.NoError(t, err)
	t.Logf("after %v: %v", time.Since(began).Round(time.Millisecond), reply.Unknown)
	return reply
}

// awaitProblem returns the first status with a problem. Each status until then must be prompt too.
func (g *gateway) awaitProblem(t *testing.T, name string) *pb.Status {
	t.Helper()
	for range actor.Every(within(t), 200*time.Millisecond) {
		if reply := g.promptStatus(t); problemNamed(reply, name) != nil {
			return reply
		}
	}
	require.FailNow(t, "no status has the problem "+name)
	return nil
}

func problemNamed(reply *pb.Status, name string) *pb.Problem {
	for _, top := range slices.Concat(reply.Problems, reply.Notices) {
		for _, p := range append([]*pb.Problem{top}, top.Consequences...) {
			if p.Alert == name {
				return p
			}
		}
	}
	return nil
}

func (g *gateway) listIdentities(t *testing.T) error {
	_, err := pb.NewNodeServiceClient(g.conn).ListIdentities(within(t), new(pb.ListIdentitiesRequest))
	return err
}

func TestStatus_NamesALock(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for _, c := range []struct{ table, mode, unknown string }{
		{"activation.steps", "ACCESS EXCLUSIVE", pb.PartFarm},
		{"consensus.lease", "ACCESS EXCLUSIVE", pb.PartLayers},
		{"activation.atxs", "SHARE", ""},
	} {
		t.Run(c.table, func(t *testing.T) {
			t.Parallel()
			g := startWithRequests(t)
			require.NoError(t, g.listIdentities(t))
			require.NoError(t, store.InTx(t.Context(), storetest.Open(t, g.URL, ""), func(tx pgx.Tx) error {
				require.NoError(t, store.Exec(t.Context(), tx, "LOCK "+c.table+" IN "+c.mode+" MODE"))
				reply := g.awaitProblem(t, "DatabaseLocked")
				first := reply.Problems[0]
				t.Log(first.Detail)
				require.Contains(t, first.Summary, "has locked "+c.table)
				require.Contains(t, first.Detail, fmt.Sprint("pid ", tx.Conn().PgConn().PID()))
				require.Nil(t, problemNamed(reply, "DatabaseDown"))
				require.Nil(t, reply.UnknownPart(pb.PartPeers))
				require.Equal(t, c.unknown != "", reply.UnknownPart(c.unknown).GetRead() != nil)
				require.Equal(t, c.unknown == pb.PartFarm, g.listIdentities(t) != nil)
				return nil
			}))
			require.NoError(t, g.listIdentities(t))
			require.Nil(t, problemNamed(g.promptStatus(t), "DatabaseLocked"))
		})
	}
}

func TestStatus_AnExhaustedPoolIsNoOutage(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	var db *store.DB
	g := startWithRequests(t, func(d *apigateway.Deps) { db = d.DB })
	require.NoError(t, g.listIdentities(t))
	for range db.Stat().MaxConns() {
		conn, err := db.Acquire(t.Context())
		require.NoError(t, err)
		t.Cleanup(conn.Release)
	}
	reply := g.awaitProblem(t, "StatusIncomplete")
	require.Contains(t, reply.UnknownPart(pb.PartLayers).GetReason(), "all 16 of the gateway")
	require.Nil(t, problemNamed(reply, "DatabaseDown"))
}

// The view makes the farm as slow to read as a very large one.
func TestStatus_DoesNotAbortASlowRead(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	g := startWithRequests(t)
	require.NoError(t, store.Exec(t.Context(), storetest.Open(t, g.URL, ""), `
		ALTER TABLE activation.backups RENAME TO fast;
		CREATE VIEW activation.backups AS SELECT * FROM activation.fast WHERE (SELECT pg_sleep(6)) IS NOT NULL;
		GRANT SELECT ON activation.backups TO `+store.ReaderRole))
	reply := g.awaitProblem(t, "StatusIncomplete")
	require.Contains(t, reply.UnknownPart(pb.PartFarm).GetReason(), "so far")
	require.Nil(t, reply.UnknownPart(pb.PartLayers))
	require.NoError(t, g.listIdentities(t))
}

// The gateway waits for a migration, which waits for a forgotten transaction.
func TestStatus_NamesTheEndOfAChainOfLocks(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	g := startWithRequests(t)
	admin := storetest.Open(t, g.URL, "")
	var migration actor.Group
	require.NoError(t, store.InTx(t.Context(), admin, func(tx pgx.Tx) error {
		require.NoError(t, store.Exec(t.Context(), tx, "SELECT FROM activation.steps"))
		migration.Go(func() error { return store.Exec(t.Context(), admin, "ALTER TABLE activation.steps ADD x int") })
		first := g.awaitProblem(t, "DatabaseLocked").Problems[0]
		require.Contains(t, first.Detail, fmt.Sprint("pid ", tx.Conn().PgConn().PID()))
		return nil
	}))
	require.NoError(t, migration.Wait())
}
