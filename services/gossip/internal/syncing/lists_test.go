package syncing

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/quota"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// fullStore has each object, and reports what it is asked for.
type fullStore struct {
	fetch.Store
	asked chan<- []wire.Hash32
}

func (s fullStore) Parts(_ wire.Hint, keys []wire.Hash32, _, _ int) (map[wire.Hash32]fetch.Part, error) {
	s.asked <- keys
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		parts[key] = fetch.Part{Size: 1}
	}
	return parts, nil
}

func withDisk(size int64) (*Syncer, <-chan []wire.Hash32) {
	asked := make(chan []wire.Hash32, 1)
	return &Syncer{disk: quota.New[peer.ID](size), deps: Deps{
		Log: slog.New(slog.DiscardHandler), Store: func(context.Context) fetch.Store { return fullStore{asked: asked} },
	}}, asked
}

func TestListing_SharesTheDisk(t *testing.T) {
	s, asked := withDisk(8 * 32)
	list := func(from int) *listing {
		l := s.newListing(peertest.ID(from), known{}, 0)
		for i := range byte(100) {
			l.add([]wire.Hash32{{i}})
		}
		return l
	}
	liar, honest := list(1), list(2)
	require.EqualValues(t, 4*32, liar.overflow.Size())
	require.ErrorIs(t, s.obtainOverflow(t.Context(), &claim{kind: wire.HintATX}, honest), errListDisk)
	require.Equal(t, []wire.Hash32{{0}, {1}}, <-asked, "what had room is fetched")
	liar.close()
	honest.close()
	again := list(2)
	defer again.close()
	require.EqualValues(t, 4*32, again.overflow.Size())
}

// A list of 173 MB is not requested again for the ids that had no room.
func TestListing_RetainsIDsWithoutRoom(t *testing.T) {
	s, asked := withDisk(listDisk)
	stored, err := knownOf(fetch.IDsOf([]wire.Hash32{{4}}), nil)
	require.NoError(t, err)
	l := s.newListing(peertest.ID(1), stored, 2)
	defer l.close()
	l.add([]wire.Hash32{{1}, {2}, {5}})
	l.add([]wire.Hash32{{4}, {3}})
	require.Equal(t, []wire.Hash32{{1}, {2}}, l.sorted())
	require.NoError(t, s.obtainOverflow(t.Context(), &claim{kind: wire.HintATX}, l))
	require.Equal(t, []wire.Hash32{{3}, {5}}, <-asked)
}
