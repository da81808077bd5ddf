package db_test

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

type sets struct {
	db.Tables
	t    *testing.T
	pool *store.DB
}

func newSets(t *testing.T) sets {
	pool := storetest.DB(t, db.Schema())
	return sets{db.Postgres(pool, nil, nil), t, pool}
}

func (s sets) insert(epoch wire.EpochID, peer string, ids []wire.ATXID) wire.Hash32 {
	set := db.ActiveSet{ID: setstream.Hash(ids), Epoch: epoch, Size: len(ids)}
	require.NoError(s.t, s.InsertActiveSet(s.t.Context(), set, peer, settest.Stream(ids)))
	return set.ID
}

func (s sets) has(hash wire.Hash32) bool {
	set, err := s.ActiveSet(s.t.Context(), hash)
	require.NoError(s.t, err)
	return set != nil
}

// storedIDs returns the number of ids in all pieces.
func (s sets) storedIDs() (n int) {
	require.NoError(s.t,
		s.pool.QueryRow(s.t.Context(), "SELECT coalesce(sum(length(ids)), 0) / 32 FROM pieces").Scan(&n))
	return n
}

func TestActiveSets_SimilarOnesShareTheirPieces(t *testing.T) {
	s, ids := newSets(t), settest.IDs(200_000)
	s.insert(3, "", ids)
	other := slices.Delete(slices.Clone(ids), 100_000, 100_002)
	hash := s.insert(4, "", other)
	require.Less(t, s.storedIDs(), len(ids)*5/4)

	require.NoError(t, s.PruneEpochs(t.Context(), 4))
	require.Equal(t, len(other), s.storedIDs())
	var read []wire.ATXID
	collect := func(ids []wire.ATXID) error { read = append(read, ids...); return nil }
	require.NoError(t, s.ActiveSetIDs(t.Context(), hash, collect))
	require.True(t, slices.Equal(other, read))
	pieces, err := s.Pieces(t.Context(), hash)
	require.NoError(t, err)
	read = nil
	for _, piece := range pieces {
		ids, err := s.PieceIDs(t.Context(), hash, piece)
		require.NoError(t, err)
		require.Equal(t, db.Piece{Hash: setstream.Hash(ids), Start: len(read), Size: len(ids)}, piece)
		read = append(read, ids...)
	}
	require.True(t, slices.Equal(other, read))

	require.NoError(t, s.PruneEpochs(t.Context(), 5))
	require.Zero(t, s.storedIDs())
	require.ErrorIs(t, s.ActiveSetIDs(t.Context(), hash, collect), consensus.ErrNoActiveSet)
	_, err = s.PieceIDs(t.Context(), hash, pieces[0])
	require.ErrorIs(t, err, consensus.ErrNoActiveSet)
}

func TestActiveSets_AreServedAsTheyArrived(t *testing.T) {
	s := newSets(t)
	for size, length := range map[int]int{0: 100, 2: 1, 40_000: 65_535} {
		set := wire.EpochActiveSet{Epoch: 70, Set: settest.IDs(size)}
		hash, expected := s.insert(set.Epoch, "", set.Set), codec.MustEncode(&set)
		var served []byte
		for len(served) < len(expected) {
			parts, err := consensus.ActiveSetBlobs(t.Context(), s.pool, [][]byte{make([]byte, 32), hash[:]},
				blob.Range{Offset: len(served), Length: length})
			require.NoError(t, err)
			require.Len(t, parts, 1)
			require.Equal(t, len(expected), parts[0].Size)
			require.NotEmpty(t, parts[0].Data)
			require.LessOrEqual(t, len(parts[0].Data), length)
			served = append(served, parts[0].Data...)
		}
		require.True(t, bytes.Equal(expected, served))
	}
}

func TestActiveSets_StreamThatEndsEarlyStoresNothing(t *testing.T) {
	s, ids := newSets(t), settest.IDs(50_000)
	set := db.ActiveSet{ID: setstream.Hash(ids), Size: len(ids)}
	require.ErrorIs(t, s.InsertActiveSet(t.Context(), set, "", settest.Stream(ids[:49_999])), db.ErrOtherIDs)
	require.False(t, s.has(set.ID))
	require.Zero(t, s.storedIDs())
}

func TestActiveSets_PeerEvictsOnlyItsOwnUnusedSets(t *testing.T) {
	s, ids := newSets(t), settest.IDs(5)
	honest, retained, invented := s.insert(3, "a", ids[:1]), s.insert(9, "b", ids[1:2]), s.insert(9, "b", ids[2:3])
	absent, err := s.RetainActiveSets(t.Context(), []wire.Hash32{retained, {1}}, 0)
	require.NoError(t, err)
	require.Equal(t, []wire.Hash32{{1}}, absent)
	_, err = s.pool.Exec(t.Context(), fmt.Sprintf(`INSERT INTO activesets (id, epoch, size, peer)
		SELECT sha256(int8send(n)), 9, %d, 'b' FROM generate_series(1, 4) AS n`, wire.MaxActiveSet))
	require.NoError(t, err)
	newest := s.insert(9, "b", ids[3:4])
	require.True(t, s.has(honest) && s.has(retained) && s.has(newest))
	require.False(t, s.has(invented))
	require.Equal(t, 3, s.storedIDs())
}

func TestActiveSets_StayAsLongAsTheBallotsThatNameThem(t *testing.T) {
	s := newSets(t)
	old := s.insert(3, "a", settest.IDs(1))
	_, err := s.RetainActiveSets(t.Context(), []wire.Hash32{old}, 4)
	require.NoError(t, err)
	for _, oldest := range []wire.EpochID{4, 5} {
		require.NoError(t, s.PruneEpochs(t.Context(), oldest))
		require.Equal(t, oldest == 4, s.has(old))
	}
}

func TestSetWeights_AreTheNewest(t *testing.T) {
	s, newest := newSets(t), db.SetWeight{Weight: math.MaxUint64}
	_, err := s.pool.Exec(t.Context(), `INSERT INTO set_weights (id, weight)
		SELECT sha256(int8send(n)), n FROM generate_series(1, $1) AS n`, db.MaxSetWeights)
	require.NoError(t, err)
	require.NoError(t, s.InsertSetWeight(t.Context(), newest))
	weights, err := s.SetWeights(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, weights[0].Weight)
	require.Equal(t, []db.SetWeight{newest}, weights[db.MaxSetWeights-1:])
}
