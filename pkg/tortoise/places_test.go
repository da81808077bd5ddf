package tortoise

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Many of the IDs have the same hash, so that searches pass each other and wrap around the table's end.
func TestPlaces_AgreeWithAMap(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		stored := New(mainnet(), formula{})
		stored.places.multiplier = rng.Uint64() | 1
		l := stored.layers.at(mainnet().EffectiveGenesis + 1)
		expected := make(map[wire.BallotID]place)
		for range 2000 {
			id := wire.BallotID{0: byte(rng.IntN(30)), 19: byte(rng.IntN(8))}
			p, known := expected[id]
			in, at := stored.find(&id)
			require.Equal(t, known, in != nil)
			if known {
				require.Equal(t, p, in.place(at))
				stored.places.remove(&id, p)
				delete(expected, id)
			} else {
				expected[id] = l.add(&ballot{id: id})
				stored.places.add(&id, expected[id])
			}
			require.Equal(t, len(expected), stored.places.len())
		}
	}
}
