package node

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

func resources(state string, ids ...string) (out []*pb.Identity) {
	for _, id := range ids {
		out = append(out, &pb.Identity{
			Id: id, State: pb.IdentityStateOf(state), Name: id + api.KeyFileSuffix,
			Options: &pb.IdentityOptions{Units: 4},
		})
	}
	return out
}

func TestSession_PublishesWholeUpdates(t *testing.T) {
	n := new(Node)
	var changed []string
	s := &session{node: n, changed: func(name string) { changed = append(changed, name) }}
	expect := func(ids []string, names ...string) {
		t.Helper()
		require.Equal(t, ids, slices.Sorted(maps.Keys(n.Latest().Identities)))
		require.ElementsMatch(t, names, changed)
		changed = nil
	}
	s.add(&pb.IdentityChanges{Identities: resources("pending", "a", "b"), More: true})
	require.ErrorIs(t, n.Latest().Err, ErrStarting)
	s.add(&pb.IdentityChanges{Identities: append(resources("pending", "c", "d"), &pb.Identity{Name: "own.key"})})
	expect([]string{"a", "b", "c", "d"}, "a", "b", "c", "d")

	s.add(&pb.IdentityChanges{Identities: resources("proving", "a"), Removed: []string{"b"}})
	expect([]string{"a", "c", "d"}, "a", "b")

	s = &session{node: n, changed: s.changed} // d was removed between two connections
	s.add(&pb.IdentityChanges{Identities: resources("proving", "a", "c")})
	expect([]string{"a", "c"}, "c", "d")
}

func TestProgress_IsSampled(t *testing.T) {
	at := func(second int64, perSecond float64, running bool, last Progress) Progress {
		return progressOf(&pb.Identity{
			Data:    &pb.Progress{Done: uint64(second), PerSecond: perSecond},
			Storage: &pb.Storage{Task: &pb.OpenTask{Kind: PostInit, Running: running}},
		}, last, time.Unix(second, 0))
	}
	first := at(1, 100, true, Progress{})
	require.Equal(t, first, at(9, 100, true, first), "too early")
	require.EqualValues(t, 41, at(41, 100, true, first).Done)
	require.Zero(t, at(9, 0, true, first).PerSecond, "it has stalled")
	require.Equal(t, Progress{Done: 9}, at(9, 0, false, first), "its worker is gone")
}
