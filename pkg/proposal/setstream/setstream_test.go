package setstream_test

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
)

func check(encoded setstream.Encoded, hash wire.Hash32) error {
	r, err := setstream.Open(encoded)
	if err != nil {
		return err
	}
	return r.Check(hash)
}

func TestCheck_Vectors(t *testing.T) {
	type stateCase struct {
		Type    string      `json:"type"`
		Encoded vectors.Hex `json:"encoded"`
		Hash    vectors.Hex `json:"set_hash"`
		Sorted  bool        `json:"sorted"`
	}
	vectors.Run(t, "types/tx_state", func(t *testing.T, c stateCase) {
		if c.Type == "EpochActiveSet" {
			require.Equal(t, c.Sorted, check(bytes.NewReader(c.Encoded), wire.Hash32(c.Hash)) == nil)
			require.ErrorIs(t, check(bytes.NewReader(c.Encoded), wire.Hash32{1}), setstream.ErrInvalid)
		}
	})
}

func TestCheck_OrderAcrossReads(t *testing.T) {
	set := wire.EpochActiveSet{Set: settest.IDs(1<<14 + 1)}
	require.NoError(t, check(bytes.NewReader(codec.MustEncode(&set)), set.Hash()))
	set.Set[1<<14] = set.Set[0]
	require.ErrorIs(t, check(bytes.NewReader(codec.MustEncode(&set)), set.Hash()), setstream.ErrInvalid)
}

func TestCheck_FailedReadIsNoInvalidSet(t *testing.T) {
	set := wire.EpochActiveSet{Set: settest.IDs(3)}
	raw := codec.MustEncode(&set)
	err := check(io.NewSectionReader(bytes.NewReader(raw[:40]), 0, int64(len(raw))), set.Hash())
	require.ErrorIs(t, err, io.EOF)
	require.NotErrorIs(t, err, setstream.ErrInvalid)
}

func TestCut_SimilarSetsSharePieces(t *testing.T) {
	ids := settest.IDs(200_000)
	known := make(map[wire.Hash32]bool)
	var all []wire.ATXID
	for piece := range setstream.Cut(slices.Chunk(ids, 777)) {
		known[setstream.Hash(piece)], all = true, append(all, piece...)
	}
	require.True(t, slices.Equal(ids, all))
	require.Greater(t, len(known), 10)
	others := 0
	for piece := range setstream.Cut(settest.Stream(ids[3:])) {
		if !known[setstream.Hash(piece)] {
			others++
		}
	}
	require.Equal(t, 1, others)
}

// FuzzReader compares the stream with the decoder of whole sets.
func FuzzReader(f *testing.F) {
	f.Add(codec.MustEncode(&wire.EpochActiveSet{Epoch: 1 << 31, Set: settest.IDs(2)}))
	f.Add([]byte{0, 0})
	f.Add([]byte{0, 1, 0})
	f.Fuzz(func(t *testing.T, raw []byte) {
		var set wire.EpochActiveSet
		r, err := setstream.Open(bytes.NewReader(raw))
		if codec.Decode(raw, &set) != nil {
			require.ErrorIs(t, err, setstream.ErrInvalid)
			return
		}
		require.NoError(t, err)
		require.Equal(t, set.Epoch, r.Epoch)
		require.Equal(t, slices.IsSortedFunc(set.Set, wire.Compare[wire.ATXID]), r.Check(set.Hash()) == nil)
	})
}
