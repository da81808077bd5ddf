package engine

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/testutil/heaptest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

const (
	testEpoch = 5
	// rewards is the size of mainnet's blocks, whose ballots name blockSets sets.
	rewards, blockSets = 1340, 3
)

// generated are tables with the same ATXs in each epoch. The set with the hash {i} lacks ATX i.
type generated struct {
	db.Tables
	loading sync.Mutex
	atxs    int
	// failAt is the row before which the next reading of an epoch fails, unless it is 0.
	failAt int
	// These count what was read: ATXs, sets, their IDs, and lists of ballots.
	rows, sets, ids, queries int
	piece                    []wire.ATXID
	// named is the number of sets that the first block's ballots name; blockSets if 0.
	named byte
	// unrewarded is the number of ATXs before the first that the block rewards.
	unrewarded int
}

func generatedID(i int) (id wire.ATXID) {
	binary.BigEndian.PutUint32(id[:], uint32(i))
	return id
}

func (g *generated) CountATXs(context.Context, wire.EpochID) (int64, error) {
	return int64(g.atxs), nil
}

func (g *generated) LastATXSeq(context.Context) (int64, error) { return 0, nil }

func (g *generated) ATXsAfter(context.Context, int64, int) ([]activation.Indexed, error) {
	return nil, nil
}

func (g *generated) ATXsByID(context.Context, []wire.ATXID) ([]activation.ATX, error) {
	return nil, nil
}

func (g *generated) MaliciousAfter(context.Context, int64, int) ([]activation.Malicious, error) {
	return nil, nil
}

func (g *generated) EpochATXs(
	_ context.Context, publish wire.EpochID, after int64, yield func([]activation.Indexed),
) error {
	g.loading.Lock()
	defer g.loading.Unlock()
	var batch []activation.Indexed
	for i := int(after); i < g.atxs; i++ {
		if i > 0 && i == g.failAt {
			g.failAt = 0
			return errors.New("connection lost")
		}
		id := generatedID(i)
		batch = append(batch, activation.Indexed{
			Seq: int64(i) + 1, Target: publish + 1, Entry: atxcache.Entry{ID: id, NodeID: wire.NodeID(id), Weight: 1},
		})
		if len(batch) == 500 || i == g.atxs-1 {
			yield(batch)
			g.rows, batch = g.rows+len(batch), batch[:0]
		}
	}
	return nil
}

func (g *generated) BootstrapSet(context.Context, wire.EpochID) (*db.ActiveSet, error) {
	return nil, nil
}

func (g *generated) ActiveSet(_ context.Context, hash wire.Hash32) (*db.ActiveSet, error) {
	return &db.ActiveSet{ID: hash, Epoch: testEpoch, Size: g.atxs - 1}, nil
}

// generatedPiece is the size of all pieces but the first, in which the sets differ, and the last.
const generatedPiece = 10_000

func (g *generated) Pieces(_ context.Context, set wire.Hash32) ([]db.Piece, error) {
	g.sets++
	pieces := []db.Piece{{Hash: set, Size: 255}}
	for at := 255; at < g.atxs-1; at += generatedPiece {
		hash := wire.Sum(binary.BigEndian.AppendUint32(nil, uint32(at)))
		pieces = append(pieces, db.Piece{Hash: hash, Start: at, Size: min(generatedPiece, g.atxs-1-at)})
	}
	return pieces, nil
}

func (g *generated) PieceIDs(_ context.Context, set wire.Hash32, piece db.Piece) ([]wire.ATXID, error) {
	g.ids, g.piece = g.ids+piece.Size, g.piece[:0]
	for i := piece.Start; i < piece.Start+piece.Size; i++ {
		if piece.Start > 0 { // in another order than the rows, as in a real set
			g.piece = append(g.piece, generatedID(256+(i-255)*7919%(g.atxs-256)))
		} else if i < int(set[0]) {
			g.piece = append(g.piece, generatedID(i))
		} else {
			g.piece = append(g.piece, generatedID(i+1))
		}
	}
	return g.piece, nil
}

func (g *generated) FirstAppliedBlock(context.Context, wire.LayerID, wire.LayerID) (*wire.Block, error) {
	b := new(wire.Block)
	for i := range rewards {
		b.Rewards = append(b.Rewards, wire.AnyReward{AtxID: generatedID(g.unrewarded + i)})
	}
	return b, nil
}

func (g *generated) ReferenceBallots(
	_ context.Context, atxs []wire.ATXID, _, _ wire.LayerID,
) (out []*wire.Ballot, _ error) {
	g.queries++
	for _, atx := range atxs {
		b := new(wire.Ballot)
		b.EpochData = &wire.EpochData{ActiveSetHash: wire.Hash32{atx[3] % cmp.Or(g.named, blockSets)}}
		out = append(out, b)
	}
	return out, nil
}

// indexOnly returns an engine without a tortoise, which has the ATXs of testEpoch.
func indexOnly(tb testing.TB, g *generated) *Engine {
	params := network.Mainnet()
	e := &Engine{params: params, deps: Deps{DB: g, Costs: NewCosts(prometheus.NewRegistry())}}
	e.Sets = newActiveSets(e)
	require.NoError(tb, e.coverIndex(tb.Context(), params.FirstLayer(testEpoch), 0))
	e.Oracle = e.newOracle()
	return e
}

func (e *Engine) lastLayerOfTestEpoch() wire.LayerID { return e.params.FirstLayer(testEpoch+1) - 1 }

// checkFirstBlockSet requires that the first block's set costs less than one copy of the IDs.
func checkFirstBlockSet(t *testing.T, atxs int) {
	g := &generated{atxs: atxs}
	e := indexOnly(t, g)
	used := heaptest.Allocated(func() {
		set, err := e.FirstBlockSet(t.Context(), testEpoch)
		require.NoError(t, err)
		require.Equal(t, atxs, set.Len())
		require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
		weight, err := e.SetWeight(t.Context(), testEpoch, wire.Hash32{1})
		require.NoError(t, err)
		require.EqualValues(t, atxs-1, weight)
	})
	require.Equal(t, blockSets, g.sets, "each set is read once")
	require.Less(t, used, uint64(16<<20+6*atxs), "a number for each ATX, and bitmaps")
}

func TestFirstBlockSet_ReadsEachSetOnce(t *testing.T) { checkFirstBlockSet(t, 50_000) }

func TestFirstBlockSet_ReadsCommonPiecesOnce(t *testing.T) {
	g := &generated{atxs: 30_000}
	_, err := indexOnly(t, g).FirstBlockSet(t.Context(), testEpoch)
	require.NoError(t, err)
	require.Equal(t, g.atxs-1+(blockSets-1)*255, g.ids)
	require.Less(t, g.queries, 10)
}

// A cached piece must not decide whether a set is accepted.
func TestSetWeight_IgnoresPiecesOfOtherEpochs(t *testing.T) {
	e := indexOnly(t, &generated{atxs: 2000})
	_, err := e.SetWeight(t.Context(), testEpoch, wire.Hash32{1})
	require.NoError(t, err)
	e.index.Open(testEpoch + 1)
	for i := range 256 { // the first piece of each set
		e.index.Epoch(testEpoch + 1).Add(&atxcache.Entry{ID: generatedID(i), Weight: 1})
	}
	set := resolved{ActiveSet: db.ActiveSet{Epoch: testEpoch + 1}}
	require.NoError(t, e.Sets.readSet(t.Context(), wire.Hash32{2}, &set))
	require.Len(t, set.Missing, 2000-256)

	e.index.dropBefore(testEpoch + 2)
	set, err = e.Sets.resolve(t.Context(), wire.Hash32{3})
	require.NoError(t, err)
	require.Zero(t, set.Found)
}

func TestFirstBlockSet_Largest(t *testing.T) {
	needs.Suite(t)
	checkFirstBlockSet(t, wire.MaxActiveSet+1)
}

func TestOracle_AnticipatingDecidesNothing(t *testing.T) {
	g := &generated{atxs: 2000}
	e := indexOnly(t, g)
	e.Oracle.anticipate(t.Context(), e.lastLayerOfTestEpoch())
	require.Equal(t, blockSets, g.sets)
	require.False(t, e.Oracle.has(testEpoch))
	require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
	require.Equal(t, blockSets, g.sets)
}

// Draws are made from a layer's start on, when only some of the ballots that decide its set may have arrived.
func TestOracle_DrawsDecideNothing(t *testing.T) {
	e := indexOnly(t, &generated{atxs: 2000})
	unknownIdentity := eligibility.Seat{Layer: e.lastLayerOfTestEpoch(), Committee: 50, Node: wire.NodeID{31: 0xff}}
	require.False(t, e.Oracle.Loses(unknownIdentity))
	require.False(t, e.Oracle.has(testEpoch))
	require.NoError(t, e.Oracle.Known(unknownIdentity.Layer))
	require.True(t, e.Oracle.Loses(unknownIdentity))
}

func TestOracle_ReadsMoreSetsThanAreCachedOnce(t *testing.T) {
	g := &generated{atxs: 2000, named: 2 * maxResolved}
	e := indexOnly(t, g)
	e.Oracle.anticipate(t.Context(), e.lastLayerOfTestEpoch())
	require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
	require.Equal(t, 2*maxResolved, g.sets)

	g.named = 1 // another block, whose ballots all name the set without ATX 0
	g.unrewarded = 1
	set, err := e.FirstBlockSet(t.Context(), testEpoch)
	require.NoError(t, err)
	require.Equal(t, g.atxs-1, set.Len())
}

func TestOracle_AnswersWhileAnotherSetIsComputed(t *testing.T) {
	e := indexOnly(t, &generated{atxs: 2000})
	require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
	e.Oracle.building.Lock()
	defer e.Oracle.building.Unlock()
	require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
}

// Otherwise a valid certificate would count against its peer.
func TestOracle_EvictedEpochIsUnknown(t *testing.T) {
	e := indexOnly(t, &generated{atxs: 2000})
	require.NoError(t, e.Oracle.Known(e.lastLayerOfTestEpoch()))
	e.index.dropBefore(testEpoch + 1)
	require.ErrorIs(t, e.Oracle.Known(e.lastLayerOfTestEpoch()), eligibility.ErrEvicted)
}

func TestIndex_LoadingResumes(t *testing.T) {
	g := &generated{atxs: 2000}
	x := indexOnly(t, g).index
	g.rows, g.failAt = 0, 1200
	require.Error(t, x.load(t.Context(), testEpoch+1))
	require.NoError(t, x.load(t.Context(), testEpoch+1))
	require.Equal(t, g.atxs, x.Epoch(testEpoch+1).View().Len())
	require.Equal(t, g.atxs, g.rows)
}

func TestIndex_CoverMovesBothWays(t *testing.T) {
	g := &generated{atxs: 10}
	x := indexOnly(t, g).index
	for _, first := range []wire.EpochID{testEpoch, testEpoch + 1, testEpoch + 9, testEpoch - 1} {
		require.NoError(t, x.Cover(t.Context(), first, first+1))
		for epoch := range wire.EpochID(20) {
			require.Equal(t, epoch == first || epoch == first+1, x.Epoch(epoch).View().Len() == g.atxs)
		}
	}
}

// BenchmarkMainnet measures the work for mainnet's largest epoch, without Postgres.
func BenchmarkMainnet(b *testing.B) {
	e := indexOnly(b, &generated{atxs: 5_400_000})
	b.Run("weigh", func(b *testing.B) {
		for b.Loop() {
			e.Sets = newActiveSets(e)
			_, err := e.SetWeight(b.Context(), testEpoch, wire.Hash32{})
			require.NoError(b, err)
		}
	})
	b.Run("oracle", func(b *testing.B) {
		e.Oracle.anticipate(b.Context(), e.lastLayerOfTestEpoch())
		for b.Loop() {
			require.NoError(b, e.newOracle().Known(e.lastLayerOfTestEpoch()))
		}
	})
}

// retired has the ATXs of an identity that has none for testEpoch.
type retired struct{ db.Tables }

func (retired) RecentATXs(context.Context, []wire.NodeID, wire.EpochID) ([]wire.ATXID, error) {
	return make([]wire.ATXID, 2), nil
}

func (retired) ATXsByID(context.Context, []wire.ATXID) ([]activation.ATX, error) {
	return []activation.ATX{{VRFNonce: 1}, {PublishEpoch: testEpoch, VRFNonce: 2}}, nil
}

func TestNonce_ComesFromTheNewestEarlierATX(t *testing.T) {
	e := indexOnly(t, &generated{atxs: 2})
	e.deps.DB, e.oldNonces = retired{}, newRecent[uint64](1)
	_, ok := beaconSource{e}.Nonce(wire.NodeID{9, 9, 9}, testEpoch)
	require.False(t, ok, "the protocol's lock is held, so it must not query")
	require.NoError(t, beaconSource{e}.LoadNonce(t.Context(), wire.NodeID{9, 9, 9}, testEpoch))
	nonce, ok := beaconSource{e}.Nonce(wire.NodeID{9, 9, 9}, testEpoch)
	require.True(t, ok)
	require.EqualValues(t, 1, nonce)
}
