package tortoise

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// An epoch of 10 layers and 100 slots, in which ten ATXs have 10 slots each. Every ballot votes against all blocks.
const (
	strictEpoch  = 2
	strictLayers = 10
	strictFirst  = strictEpoch * strictLayers
	strictLast   = strictFirst + strictLayers - 1
	strictWeight = 1000
	fairSlots    = 10
)

var strictBeacon = wire.Beacon{1}

func strictTortoise(t require.TestingT, from wire.EpochID) *Tortoise {
	index := NewATXTable()
	tortoise := New(Params{
		LayersPerEpoch: strictLayers, EffectiveGenesis: strictFirst - 1, Hdist: 2, Zdist: 1, Window: 100,
		MaxExceptions: 100, BadBeaconDelay: 2,
		Strict: strict.Rules{From: from, LayersPerEpoch: strictLayers, LayerSize: 10},
	}, index)
	for number := range byte(10) {
		atx := ATX{Node: wire.NodeID{number}, Weight: strictWeight, Height: 1, Number: uint32(number)}
		index.Add(strictEpoch, wire.ATXID{number}, atx)
		require.NoError(t, tortoise.OnATX(strictEpoch, atx))
	}
	tortoise.OnBeacon(strictEpoch, strictBeacon)
	return tortoise
}

func firstBallot(atx byte, layer wire.LayerID, declared EpochData) *Ballot {
	opinion := OpinionHash(nil, false, nil)
	for range layer - strictFirst {
		opinion = OpinionHash(&opinion, false, nil)
	}
	return &Ballot{
		ID: wire.BallotID{1, atx, byte(layer)}, Smesher: wire.NodeID{atx}, ATX: wire.ATXID{atx}, Layer: layer,
		Opinion: opinion, Proofs: 1, EpochData: &declared,
	}
}

// votesOnFirstLayer returns the weight that has voted on the epoch's first layer, in both ways of counting.
func votesOnFirstLayer(tortoise *Tortoise) (good, full string) {
	tortoise.becomeFull()
	first := tortoise.layers.get(strictFirst)
	return tortoise.totalGood.Sub(first.goodUncounted).String(), first.emptyMargin.String()
}

func TestStrict_WeightsDoNotDependOnTheOrderOfArrival(t *testing.T) {
	declarations := []EpochData{
		{Beacon: strictBeacon, Slots: fairSlots}, {Beacon: strictBeacon, Slots: 1},
		{Beacon: strictBeacon, Slots: 100}, {Beacon: wire.Beacon{2}, Slots: fairSlots},
	}
	rapid.Check(t, func(t *rapid.T) {
		var ballots []*Ballot
		for atx := range byte(10) {
			usual := rapid.SampledFrom(declarations).Draw(t, "declaration")
			for layer := wire.LayerID(strictFirst); layer <= strictLast; layer++ {
				declared := usual
				if rapid.IntRange(0, 20).Draw(t, "changes") == 0 {
					declared = rapid.SampledFrom(declarations).Draw(t, "other declaration")
				}
				ballots = append(ballots, firstBallot(atx, layer, declared))
			}
		}
		last := wire.LayerID(rapid.IntRange(strictLast, strictLast+2*strictLayers).Draw(t, "last layer"))
		count := func(order []*Ballot) (good, full string) {
			tortoise := strictTortoise(t, 1)
			for _, b := range order {
				require.NoError(t, tortoise.OnBallot(b))
				tortoise.Tally(b.Layer)
			}
			tortoise.Tally(last)
			return votesOnFirstLayer(tortoise)
		}
		order := rapid.Permutation(ballots).Draw(t, "order")
		good, full := count(order)
		slices.Reverse(order)
		goodInReverse, fullInReverse := count(order)
		require.Equal(t, good, goodInReverse)
		require.Equal(t, full, fullInReverse)
	})
}

func TestStrict_AnATXVotesWithAtMostItsWeight(t *testing.T) {
	// votes returns the weight with which an ATX votes that has a ballot in each later layer, with the given slots.
	votes := func(from wire.EpochID, last wire.LayerID, slots ...uint32) string {
		tortoise := strictTortoise(t, from)
		for i, n := range slots {
			layer := strictFirst + 1 + wire.LayerID(i)
			require.NoError(t, tortoise.OnBallot(firstBallot(0, layer, EpochData{Beacon: strictBeacon, Slots: n})))
			tortoise.Tally(layer)
		}
		tortoise.Tally(last)
		_, full := votesOnFirstLayer(tortoise)
		return full
	}
	weight := func(w uint64) string { return fixed.FromUint64(w).String() }
	require.Equal(t, weight(200), votes(1, strictLast, fairSlots, fairSlots))
	require.Equal(t, weight(1100), votes(0, strictLast, fairSlots, 1), "without the strict rules")
	require.Equal(t, weight(0), votes(1, strictLast, fairSlots, 5), "it has contradicted itself")
	require.Equal(t, weight(0), votes(1, strictLast, 1), "its whole weight in one ballot is delayed")
	require.Equal(t, weight(strictWeight), votes(1, strictLast+strictLayers, 1), "and counts an epoch later")
}

func TestStrict_BallotOfAnEpochWithoutBeaconSilencesNobody(t *testing.T) {
	for from, votes := range map[wire.EpochID]bool{0: false, 1: true} {
		tortoise := strictTortoise(t, from)
		tortoise.epochs[strictEpoch].hasBeacon = false
		require.NoError(t, tortoise.OnBallot(firstBallot(0, strictLast, EpochData{Beacon: strictBeacon, Slots: 10})))
		tortoise.Tally(strictLast)
		_, err := tortoise.EncodeVotes(strictLast + 1)
		require.Equal(t, votes, err == nil, err)
	}
}

func TestStrict_BallotOfAnEpochWithoutBeaconHoldsBackNoOther(t *testing.T) {
	const nextFirst = strictLast + 1
	tortoise := strictTortoise(t, 1)
	tortoise.epochs[strictEpoch].hasBeacon = false
	atx := ATX{Node: wire.NodeID{0}, Weight: strictWeight, Height: 1}
	tortoise.index.(*ATXTable).Add(strictEpoch+1, wire.ATXID{0}, atx)
	require.NoError(t, tortoise.OnATX(strictEpoch+1, atx))
	for _, layer := range []wire.LayerID{strictLast, nextFirst} {
		require.NoError(t, tortoise.OnBallot(firstBallot(0, layer, EpochData{Beacon: strictBeacon, Slots: 100})))
		tortoise.Tally(layer)
	}
	tortoise.OnBeacon(strictEpoch+1, strictBeacon)
	tortoise.Tally(nextFirst + 1)
	_, err := tortoise.EncodeVotes(nextFirst + 1)
	require.NoError(t, err)
}

func TestStrict_WaitingBallotsCountOnceWhenTheirBeaconArrives(t *testing.T) {
	// count has ATX 1 contradict itself, which makes the tortoise count all ballots again.
	count := func(beaconIsLate bool) (good, full string) {
		tortoise := strictTortoise(t, 1)
		tortoise.epochs[strictEpoch].hasBeacon = !beaconIsLate
		tortoise.becomeFull()
		for _, b := range []*Ballot{
			firstBallot(0, strictFirst+1, EpochData{Beacon: strictBeacon, Slots: fairSlots}),
			firstBallot(1, strictFirst+2, EpochData{Beacon: strictBeacon, Slots: fairSlots}),
			firstBallot(2, strictFirst+2, EpochData{Beacon: wire.Beacon{2}, Slots: fairSlots}),
			firstBallot(1, strictFirst+3, EpochData{Beacon: strictBeacon, Slots: fairSlots + 1}),
		} {
			require.NoError(t, tortoise.OnBallot(b))
			tortoise.Tally(b.Layer)
		}
		tortoise.OnBeacon(strictEpoch, strictBeacon)
		tortoise.Tally(strictFirst + 4)
		return votesOnFirstLayer(tortoise)
	}
	good, full := count(false)
	lateGood, lateFull := count(true)
	require.Equal(t, good, lateGood)
	require.Equal(t, full, lateFull)
}

func TestStrict_RestartRemembersDeclarationsOfEvictedLayers(t *testing.T) {
	before := strictTortoise(t, 1)
	params := before.params
	params.Window = 3
	stored := newDisk()
	stored.applied = strictLast
	stored.counted = strictLast
	stored.beacons[strictEpoch] = strictBeacon
	for layer := wire.LayerID(strictFirst); layer <= strictLast; layer++ {
		stored.opinions[layer] = firstBallot(0, layer+1, EpochData{}).Opinion
	}
	valid := wire.Vote{ID: wire.BlockID{1}, LayerID: strictLast}
	stored.blocks[strictLast] = []wire.Vote{valid}
	stored.valid[valid.ID] = true
	for layer, slots := range map[wire.LayerID]uint32{strictFirst: 1, strictLast: fairSlots} {
		stored.ballots[layer] = []Ballot{*firstBallot(0, layer, EpochData{Beacon: strictBeacon, Slots: slots})}
	}
	after, err := stored.restore(params, before.index)
	require.NoError(t, err)
	require.Greater(t, after.evicted, wire.LayerID(strictFirst))
	require.Equal(t, strict.Contradicted, after.Claim(strictEpoch, wire.ATXID{0}, fairSlots))
}

func TestStrict_BallotWithOtherProofsHasWrongVotes(t *testing.T) {
	const proofs = 5
	tortoise := strictTortoise(t, 1)
	for atx := range byte(2) { // the second ballot has an opinion that is known
		b := firstBallot(atx, strictFirst+1, EpochData{Beacon: strictBeacon, Slots: fairSlots})
		b.Opinion = tortoise.params.Strict.BindProofs(b.Layer, b.Opinion, proofs)
		for _, b.Proofs = range []int{1, proofs - 1, proofs + 1} {
			require.ErrorIs(t, tortoise.OnBallot(b), &RuleError{Rule: RuleOpinionMismatch})
		}
		b.Proofs = proofs
		require.NoError(t, tortoise.OnBallot(b))
	}
}

func TestStrict_BallotCannotAddToTheBlocksOfItsBase(t *testing.T) {
	for from, isValid := range map[wire.EpochID]bool{0: true, 1: false} {
		tortoise := strictTortoise(t, from)
		var pile []wire.Vote
		var base wire.BallotID
		add := func(layer wire.LayerID) error {
			invented := wire.Vote{ID: wire.BlockID{byte(layer)}, LayerID: strictFirst}
			pile = append(pile, invented)
			b := firstBallot(0, layer, EpochData{Beacon: strictBeacon, Slots: fairSlots})
			b.Votes = wire.Votes{Base: base, Support: []wire.Vote{invented}}
			b.Opinion = OpinionHash(new(OpinionHash(nil, false, nil)), false, pile)
			for range layer - strictFirst - 1 {
				b.Opinion = OpinionHash(&b.Opinion, false, nil)
			}
			base = b.ID
			return tortoise.OnBallot(b)
		}
		require.NoError(t, add(strictFirst+4))
		if isValid {
			require.NoError(t, add(strictFirst+5))
		} else {
			require.ErrorIs(t, add(strictFirst+5), &RuleError{Rule: RuleSeveralBlocks})
		}
	}
}

func TestStrict_CoinSupportsOneOfTwoUndecidedBlocks(t *testing.T) {
	blocks := []wire.Vote{{ID: wire.BlockID{1}, LayerID: strictFirst}, {ID: wire.BlockID{2}, LayerID: strictFirst}}
	for from, supported := range map[wire.EpochID]int{0: 2, 1: 1} {
		tortoise := strictTortoise(t, from)
		for _, b := range blocks {
			tortoise.OnBlock(b)
		}
		tortoise.OnWeakCoin(strictLast-1, true)
		tortoise.Tally(strictLast)
		opinion, err := tortoise.EncodeVotes(strictLast)
		require.NoError(t, err)
		require.Equal(t, blocks[:supported], opinion.Votes.Support)
	}
}
