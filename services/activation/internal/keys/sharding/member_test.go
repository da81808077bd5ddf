package sharding

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

const ttl = lease.DefaultTTL

func newDatabase(t *testing.T) (*store.DB, *clocktest.Manual) {
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}})
	clock := storetest.Clock(t, url)
	return storetest.Open(t, url, "activation"), clock
}

func newMember(database *store.DB, name string, wait time.Duration) *Member {
	return New(database, name, name+"/first", func() time.Duration { return wait })
}

// renew writes the heartbeat of a member's process.
func renew(t *testing.T, m *Member) {
	replica, id, _ := strings.Cut(m.holder, "/")
	holder, err := lease.New(m.db, lease.Config{Process: lease.Process{Replica: replica, ExclusiveID: id}}, nil)
	require.NoError(t, err)
	require.NoError(t, holder.Heartbeat(t.Context()))
}

func TestMember_LastsAsLongAsTheHeartbeat(t *testing.T) {
	database, clock := newDatabase(t)
	keys := make([]wire.NodeID, 100)
	for i := range keys {
		keys[i][0] = byte(i)
	}
	share := func(m *Member) int {
		ids, err := heartbeat(t, m, keys, true)
		require.NoError(t, err)
		return len(ids)
	}
	steady := newMember(database, "steady", 0)
	other := newMember(database, "other", ttl/2)
	share(other)
	for range 4 {
		clock.Advance(ttl / 2)
		renew(t, other)
		require.Less(t, share(steady), 100)
	}

	other.holder = "other/second"
	require.Positive(t, share(other), "a replica that restarts in time keeps its share")

	clock.Advance(ttl)
	renew(t, other)
	require.Equal(t, 100, share(steady), "a late heartbeat does not restore the membership")
	require.Zero(t, share(other), "it waits like a new member")
	clock.Advance(ttl / 2)
	require.Positive(t, share(other))
}

func TestMember_EachIdentityHasOneOwner(t *testing.T) {
	database, clock := newDatabase(t)
	keys := make([]wire.NodeID, 1000)
	for i := range keys {
		keys[i] = wire.NodeID(wire.Sum([]byte{byte(i), byte(i >> 8)}))
	}
	var members []*Member
	for i := range 4 {
		members = append(members,
			newMember(database, fmt.Sprint("process ", i), 0))
		_, err := heartbeat(t, members[i], keys, true)
		require.NoError(t, err)
	}
	owners := func(t *testing.T, of []*Member) map[wire.NodeID]*Member {
		got := make(map[wire.NodeID]*Member)
		for _, m := range of {
			share, err := heartbeat(t, m, keys, true)
			require.NoError(t, err)
			require.Greater(t, len(share), len(keys)/len(of)*3/4, "shares are about equal")
			for _, id := range share {
				require.Nil(t, got[id])
				got[id] = m
			}
		}
		require.Len(t, got, len(keys))
		return got
	}
	t.Run("only the share of a member that leaves moves", func(t *testing.T) {
		before := owners(t, members)
		require.NoError(t, members[3].Leave(t.Context()))
		for id, m := range owners(t, members[:3]) {
			if before[id] != members[3] {
				require.Equal(t, before[id], m, "only what was left moves")
			}
		}
	})
	t.Run("a member without heartbeats loses its share", func(t *testing.T) {
		clock.Advance(ttl)
		share, err := heartbeat(t, members[0], keys, true)
		require.NoError(t, err)
		require.Len(t, share, len(keys))
	})
	t.Run("no member gets a retired identity, or one whose key it lacks", func(t *testing.T) {
		_, err := database.Exec(t.Context(), "INSERT INTO signing_records VALUES ($1, 'retired')", keys[7][:])
		require.NoError(t, err)
		_, err = heartbeat(t, members[1], keys[:10], true)
		require.NoError(t, err)
		first, err := heartbeat(t, members[0], keys, true)
		require.NoError(t, err)
		second, err := heartbeat(t, members[1], keys[:10], true)
		require.NoError(t, err)
		require.Len(t, append(first, second...), len(keys)-1)
		require.NotContains(t, append(first, second...), keys[7])
	})
}

func TestMember_WaitsForGracefulShutdown(t *testing.T) {
	database, clock := newDatabase(t)
	keys := make([]wire.NodeID, 100)
	for i := range keys {
		keys[i][0] = byte(i)
	}
	share := func(m *Member) int {
		ids, err := heartbeat(t, m, keys, true)
		require.NoError(t, err)
		return len(ids)
	}
	old := newMember(database, "old", 0)
	next := newMember(database, "new", ttl/2)
	require.Equal(t, 100, share(next), "alone")
	require.Equal(t, 100, share(old))
	require.Zero(t, share(next))

	clock.Advance(ttl / 2)
	require.InDelta(t, 50, share(next), 20)
	require.Equal(t, 100, share(old)+share(next))

	unable := func(m *Member) int {
		ids, err := heartbeat(t, m, keys, false)
		require.NoError(t, err)
		return len(ids)
	}
	require.Zero(t, unable(next))
	require.Equal(t, 100, share(old))
	require.Equal(t, 100, unable(old)+unable(next), "without an able member, all keep their shares")
	require.Equal(t, 100, share(next), "a member that waits is better than one that cannot work")
	require.Equal(t, 100, share(old))
	require.Zero(t, share(next), "a member that returns waits again")
}

func TestMember_FollowsEachChangeAlone(t *testing.T) {
	database, _ := newDatabase(t)
	keys := []wire.NodeID{{1}, {2}, {3}}
	share := func(m *Member, keys []wire.NodeID, able bool) []wire.NodeID {
		ids, err := heartbeat(t, m, keys, able)
		require.NoError(t, err)
		return ids
	}
	able := newMember(database, "able", 0)
	unable := newMember(database, "unable", 0)
	require.Empty(t, share(able, nil, true))
	require.Equal(t, keys, share(unable, keys, false))

	require.Equal(t, keys[:1], share(able, keys[:1], true))
	require.Equal(t, keys[1:], share(unable, keys, false), "the other member has a new key")

	require.NoError(t, store.Exec(t.Context(), database, "INSERT INTO signing_records VALUES ($1, 'retired')", keys[1]))
	require.Equal(t, keys[2:], share(unable, keys, false))

	require.NoError(t, store.Exec(t.Context(), database, "UPDATE members SET identities = ''"))
	share(able, keys[:1], true)
	require.Equal(t, keys[2:], share(unable, keys, false), "a row that was set back is written again")
}
