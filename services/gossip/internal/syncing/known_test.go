package syncing

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestKnown_HasJustTheStoredIDs(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	for _, count := range []int{0, 1, 2, lanes + 1, 10_000} {
		ids := make([]wire.Hash32, 2*count+1)
		for i := 1; i < len(ids); i++ { // the first id is zero
			_, _ = random.Read(ids[i][:])
		}
		k, err := knownOf(fetch.IDsOf(ids[:count]), nil)
		require.NoError(t, err)
		require.Equal(t, count, k.count)
		visited := 0
		k.lookUp(ids, func(id *wire.Hash32, isKnown bool) {
			require.Equal(t, ids[visited], *id)
			require.Equal(t, visited < count, isKnown)
			visited++
		})
		require.Len(t, ids, visited)
	}
}

func TestKnown_RefusesMoreIDsThanItHasRoomFor(t *testing.T) {
	ids := fetch.IDsOf([]wire.Hash32{{1}, {2}, {3}})
	ids.Count = 1
	_, err := knownOf(ids, nil)
	require.ErrorIs(t, err, errLongList)
}
