package syncing

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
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

// A list of 173 MB is not requested again for the ids that had no room.
func TestListing_RetainsIDsWithoutRoom(t *testing.T) {
	l := &listing{known: known{prefix(&wire.Hash32{4})}, room: 2}
	defer l.overflow.Close()
	l.add([]wire.Hash32{{1}, {2}, {5}})
	l.add([]wire.Hash32{{4}, {3}})
	require.Equal(t, []wire.Hash32{{1}, {2}}, l.sorted())
	asked := make(chan []wire.Hash32, 1)
	s := &Syncer{deps: Deps{Store: func(context.Context) fetch.Store { return fullStore{asked: asked} }}}
	require.NoError(t, s.obtainOverflow(t.Context(), &claim{kind: wire.HintATX}, l))
	require.Equal(t, []wire.Hash32{{3}, {5}}, <-asked)
}
