package apigateway_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestWatchIdentities_FollowsRows(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	g := start(t)
	db := storetest.Open(t, g.URL, "activation")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stream, err := pb.NewNodeServiceClient(g.conn).WatchIdentities(ctx, new(pb.WatchIdentitiesRequest))
	require.NoError(t, err)
	first, err := stream.Recv()
	require.NoError(t, err, "also a node without identities sends a first message")
	require.Empty(t, first.Identities)
	after := func(sql string) *pb.IdentityChanges {
		_, err := db.Exec(ctx, sql)
		require.NoError(t, err)
		changes, err := stream.Recv()
		require.NoError(t, err)
		return changes
	}
	one := func(sql string) *pb.Identity {
		changes := after(sql)
		require.Len(t, changes.Identities, 1)
		return changes.Identities[0]
	}

	a := one(`INSERT INTO identity_options VALUES (sha256('a'), 'a.key', 2, NULL, 'a-data')`)
	require.Equal(t, []any{"a.key", "pending", "a-data"}, []any{a.Name, a.State.String(), a.Options.Placement})

	b := one(`INSERT INTO steps (node_id, name, step, publish_epoch)
		VALUES (sha256('b'), 'b.key', 'waiting_for_poet', 7)`)
	require.Equal(t, "b.key", b.Name)
	require.Equal(t, g.Seed.Network().Poet.CycleGap, b.CycleGap.Closes.AsTime().Sub(b.CycleGap.Opens.AsTime()))

	b = one(`INSERT INTO tasks (kind, node_id, key, input, error, not_before)
		VALUES ('PostProve', sha256('b'), '', '', 'disk is full', now() + interval '1 h')`)
	require.Equal(t, []string{"PostProve", "disk is full"}, []string{b.Storage.Task.Kind, b.Storage.Task.Error})

	a = one(`INSERT INTO signing_records VALUES (sha256('a'), 'retired', 'exported')`)
	require.Equal(t, "retired (exported)", a.Signing.Text())

	require.Equal(t, []string{b.Id}, after(`DELETE FROM steps`).Removed)
}

// With many identities, calls use the last snapshot. Another gateway may have made the change.
func TestListIdentities_ShowsWhatAnActionChanged(t *testing.T) {
	t.Parallel()
	g := start(t)
	db := storetest.Open(t, g.URL, "activation")
	for action := 1; action <= 3; action++ {
		_, err := db.Exec(t.Context(), `WITH added AS (
				INSERT INTO identity_options SELECT sha256(name::bytea), name, 2, NULL, 'disk'
				FROM generate_series(1, 40) AS i, concat($1::int, '-', i) AS name
			) INSERT INTO audit (event, major, detail) VALUES ('action_result', $1, '{}')`, action)
		require.NoError(t, err)
		list, err := pb.NewNodeServiceClient(g.conn).ListIdentities(within(t), new(pb.ListIdentitiesRequest))
		require.NoError(t, err)
		require.EqualValues(t, 40*action, list.Total)
	}
}
