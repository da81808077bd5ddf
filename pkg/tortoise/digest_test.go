package tortoise

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

// A ballot with a known opinion is accepted with any votes. They must not become the votes of the opinion
// at a start, even if the ballot is a first one and has a digest of its own.
func TestRestore_IgnoresVotesThatWereNeverDecoded(t *testing.T) {
	s := newSim(small8(), 8, 4, 1)
	s.disk = newDisk()
	for layer := s.params.EffectiveGenesis + 1; layer < 10; layer++ {
		s.layer(layer)
	}
	honest := s.honest(t, slices.IndexFunc(s.smeshers, func(m smesher) bool { return !wire.IsZero(s.refs[m.node]) }))
	liar := *honest
	liar.ID, liar.Ref, liar.EpochData = wire.BallotID{}, wire.BallotID{}, &EpochData{Beacon: s.beacon, Slots: 1}
	liar.ID[19], liar.Votes.Support = 1, nil
	s.must(Input{Ballot: honest})
	s.must(Input{Ballot: &liar})

	restored, err := s.disk.restore(s.params, s.index)
	require.NoError(t, err)
	require.Len(t, restored.stored(honest.ID).opinion.vote(honest.Layer-1).support, 1)
	require.True(t, restored.Knows(liar.ID))
}

// Ballots whose IDs begin with the same bytes are found, also after the first of them is evicted.
func TestTortoise_FindsBallotsWithSimilarIDs(t *testing.T) {
	s := played(t, 8)
	layers := make(map[wire.BallotID]wire.LayerID)
	for i := range byte(40) {
		b := s.honest(t, 0)
		b.ID, b.Ref, b.EpochData = wire.BallotID{0: 1, 19: i}, wire.BallotID{}, &EpochData{Beacon: s.beacon, Slots: 1}
		require.False(t, s.t.Knows(b.ID))
		require.NoError(t, s.t.OnBallot(b))
		layers[b.ID] = b.Layer
		clear(s.refs)
		s.layer(b.Layer)
		for id, layer := range layers {
			ref, known := s.t.Reference(id)
			require.Equal(t, layer > s.t.evicted, known)
			if known {
				require.Equal(t, layer, ref.Layer)
				require.Equal(t, s.smeshers[0].node, ref.Smesher)
			}
		}
	}
	require.Greater(t, s.t.evicted, wire.LayerID(30))
}

func TestMedianHeight_MatchesSorting(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		heights := rapid.SliceOfN(rapid.Uint64(), 1, 40).Draw(t, "heights")
		sorted, n := slices.Sorted(slices.Values(heights)), len(heights)
		expected := sorted[n/2]
		if n%2 == 0 {
			expected = (sorted[n/2-1] + sorted[n/2]) / 2
		}
		require.Equal(t, expected, MedianHeight(heights))
	})
}

// FuzzDecodeDigest reads arbitrary bytes. What it accepts is the same after encoding it again.
func FuzzDecodeDigest(f *testing.F) {
	s := played(f, 5)
	first, second := *s.honest(f, 0), *s.honest(f, 0)
	binary.BigEndian.PutUint32(second.Opinion[:], 1)
	raw, err := EncodeDigest([]Ballot{first, second})
	require.NoError(f, err)
	f.Add(raw)
	f.Fuzz(func(t *testing.T, raw []byte) {
		ballots, err := DecodeDigest(nil, 9, raw)
		if err != nil {
			return
		}
		raw, err = EncodeDigest(ballots)
		require.NoError(t, err)
		again, err := DecodeDigest(nil, 9, raw)
		require.NoError(t, err)
		require.Len(t, again, len(ballots))
		for i := range again {
			again[i].Votes = ballots[i].Votes // the votes of the first ballot with the opinion
			require.Equal(t, ballots[i], again[i])
		}
	})
}
