package catchup

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// randomTurnout spreads the slots of an epoch over its layers, with 50 in a layer on average, as mainnet's parameters
// do. local and voting are shares of the whole weight.
func randomTurnout(random *rand.Rand, local, voting float64) Turnout {
	const layers, slotsInLayer = 64, 50
	t := Turnout{Local: local * turnoutLayers * slotsInLayer, Others: (1 - local) * turnoutLayers * slotsInLayer}
	for range int(voting * layers * slotsInLayer) {
		if random.IntN(layers) < turnoutLayers {
			t.Ballots = append(t.Ballots, WeightedBallot{Weight: 1})
		}
	}
	return t
}

func TestTurnout_TellsTheNetworkFromATenthOfIt(t *testing.T) {
	const draws = 2000
	for name, c := range map[string]struct {
		local, voting     float64
		inNetwork, silent float64 // shares of the samples
	}{
		"all vote":                           {local: 0.01, voting: 0.99, inNetwork: 1},
		"half of the weight is lost":         {local: 0.01, voting: 0.49, inNetwork: 1},
		"only a tenth votes":                 {local: 0.01, voting: 0.1, silent: 1},
		"the node has nine tenths":           {local: 0.9, voting: 0.1, inNetwork: 1},
		"it has nine tenths, and no network": {local: 0.9},
		"it has all the weight":              {local: 1},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			var inNetwork, silent float64
			for range draws {
				turnout := randomTurnout(random, c.local, c.voting)
				if turnout.InNetwork() {
					inNetwork++
				}
				if turnout.Silent() {
					silent++
				}
			}
			require.InDelta(t, c.inNetwork, inNetwork/draws, 0.005)
			require.InDelta(t, c.silent, silent/draws, 0.005)
		})
	}
}

func TestTurnout_OfAPeerCountsEachValidBallotOnce(t *testing.T) {
	light, heavy, invented := wire.BallotID{1}, wire.BallotID{2}, wire.BallotID{3}
	turnout := Turnout{Others: 100, Ballots: []WeightedBallot{{light, 20}, {heavy, 80}}}
	require.True(t, turnout.Of([]wire.BallotID{heavy}).InNetwork())
	require.False(t, turnout.Of([]wire.BallotID{light, light, invented}).InNetwork())
}

func TestTurnoutLayers_BeginWithTheFirstBallots(t *testing.T) {
	const genesis = 7
	for current, expected := range map[wire.LayerID][2]wire.LayerID{0: {}, 8: {}, 9: {8, 8}, 10: {8, 9}, 20: {18, 19}} {
		first, last, ok := TurnoutLayers(current, genesis)
		require.Equal(t, expected, [2]wire.LayerID{first, last})
		require.Equal(t, last > 0, ok)
	}
}

func TestTurnout_AnEmptyDatabaseDoesNotShowThatThereAreNoOthers(t *testing.T) {
	require.False(t, Turnout{}.HasNoOthers())
	require.False(t, Turnout{Local: 99, Others: 1}.HasNoOthers())
	require.True(t, Turnout{Local: 1}.HasNoOthers())
}
