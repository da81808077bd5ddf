package consensus_test

import (
	"crypto/ed25519"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// indexWorld is a world in the first layer with ballots, whose window is one epoch.
func indexWorld(t testing.TB) *world { return indexWorldOf(t, network.Fastnet()) }

func indexWorldOf(t testing.TB, params network.Params) *world {
	params.Genesis.Time, params.Tortoise.WindowSize = time.Unix(1_700_000_000, 0), params.LayersPerEpoch
	w := newWorld(t, params)
	w.at(w.genesis + 1)
	return w
}

// works returns how often the last service did a kind of work.
func (w *world) works(kind string) int {
	families, err := w.registry.Gather()
	require.NoError(w.t, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "smeshery_consensus_work_seconds" && m.GetLabel()[0].GetValue() == kind {
				return int(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return -1
}

// addATXs stores ATXs, each of an identity that has the same ID.
func (w *world) addATXs(target wire.EpochID, ids []wire.ATXID) {
	w.exec(`INSERT INTO activation.atxs SELECT $1 + n, id, $2, id, substr(id, 1, 24), 1, 0, 1, 0, 1
		FROM unnest($3::bytea[]) WITH ORDINALITY AS a (id, n)`,
		w.seq, int64(target-1), slicesx.Map(ids, func(id *wire.ATXID) []byte { return id[:] }))
	w.seq += int64(len(ids))
}

// namer is an identity whose first ballots name active sets. They have a signature and a proof, but no votes.
type namer struct {
	*world
	key ed25519.PrivateKey
	atx activation.ATX
}

func (w *world) namer() *namer {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	return &namer{w, key, activation.ATX{
		ID: wire.ATXID{1}, PublishEpoch: 1, Node: wire.NodeID(key.Public().(ed25519.PublicKey)), Weight: 1,
	}}
}

func (n *namer) name(layer wire.LayerID, set wire.Hash32) validation.Result {
	return n.send(n.ballot(layer, set))
}

func (n *namer) ballot(layer wire.LayerID, set wire.Hash32) *wire.Ballot {
	b := &wire.Ballot{SmesherID: n.atx.Node}
	b.Layer, b.AtxID = layer, n.atx.ID
	b.EpochData = &wire.EpochData{ActiveSetHash: set, Beacon: wire.Beacon{1}, EligibilityCount: 1 << 20}
	epoch := n.params.Epoch(layer)
	for j := uint32(0); b.EligibilityProofs == nil; j++ {
		proof := vrf.Prove([32]byte(n.key.Seed()), proposal.SlotMessage(b.EpochData.Beacon, epoch, 0, j))
		if vrf.EligibleLayer(proof, epoch, n.params.LayersPerEpoch) == layer {
			b.EligibilityProofs = []wire.VotingEligibility{{J: j, Sig: proof}}
		}
	}
	return b
}

func (n *namer) send(b *wire.Ballot) validation.Result {
	genesis := n.params.Genesis.ID()
	message := slices.Concat(genesis[:], []byte{byte(signing.Ballot)}, b.SignedBytes())
	b.Signature = wire.EdSignature(ed25519.Sign(n.key, message))
	return n.offer(wire.HintBallot, wire.Pad32(b.ID()), codec.MustEncode(b))
}

// weighed reports whether a ballot failed only after its set was weighed.
func weighed(r validation.Result) bool { return r.Rule == string(proposal.RuleUndecodableVotes) }

func (w *world) storeSet(ids []wire.ATXID) wire.Hash32 { return w.storeSetOf(2, ids) }

func (w *world) storeSetOf(epoch wire.EpochID, ids []wire.ATXID) wire.Hash32 {
	set := wire.EpochActiveSet{Epoch: epoch, Set: ids}
	require.Equal(w.t, validation.Accept, w.offer(wire.HintActiveSet, set.Hash(), codec.MustEncode(&set)).Action)
	return set.Hash()
}

func TestActiveSet_WeighedOnceForAllBallots(t *testing.T) {
	n, ids := indexWorld(t).namer(), settest.IDs(5000)
	n.addATX(n.atx)
	n.addATXs(2, ids)
	n.start()
	defer n.stopService()
	hash := n.storeSet(ids)
	results := make([]validation.Result, 32)
	var all sync.WaitGroup
	for i := range results {
		all.Go(func() { results[i] = n.name(n.genesis+1, hash) })
	}
	all.Wait()
	for _, r := range results {
		require.True(t, weighed(r), r)
	}
	require.Equal(t, 1, n.works("weigh_set"))
}

func TestActiveSet_MissingATXsAreReportedInPieces(t *testing.T) {
	n, ids := indexWorld(t).namer(), settest.IDs(10_000)
	n.addATX(n.atx)
	n.addATXs(2, slices.Concat(ids[:1], ids[101:200]))
	n.start()
	defer n.stopService()
	hash := n.storeSet(ids)
	reported := 0
	for r := n.name(n.genesis+1, hash); !weighed(r); r = n.name(n.genesis+1, hash) {
		require.NotEmpty(t, r.Missing, r)
		require.Less(t, len(r.Missing), 8192)
		passes := n.works("weigh_set")
		require.Equal(t, r.Missing, n.name(n.genesis+1, hash).Missing)
		require.Equal(t, passes, n.works("weigh_set"), "the set is not read again")
		n.addATXs(2, slicesx.Map(r.Missing, func(m *validation.Missing) wire.ATXID { return wire.ATXID(m.Hash) }))
		reported += len(r.Missing)
	}
	require.Equal(t, len(ids)-100, reported)
}

// Sets that no stored ballot names are evicted when others arrive.
func TestActiveSet_EvictedOneIsRequestedAgain(t *testing.T) {
	n, ids := indexWorld(t).namer(), settest.IDs(3)
	n.addATX(n.atx)
	n.addATXs(2, ids)
	n.start()
	defer n.stopService()
	hash := n.storeSet(ids)
	require.True(t, weighed(n.name(n.genesis+1, hash)))
	n.exec("DELETE FROM consensus.activesets")
	n.storeSet(ids[1:])
	require.Equal(t, []validation.Missing{{Hint: wire.HintActiveSet, Hash: hash}}, n.name(n.genesis+1, hash).Missing)
	n.storeSet(ids)
	require.True(t, weighed(n.name(n.genesis+1, hash)))
	require.Equal(t, 1, n.works("weigh_set"))
}

// Keys cost nothing, and a set may have 256 MB.
func TestActiveSet_IsRequestedOnlyForAnIdentityWithAnATX(t *testing.T) {
	n, invented := indexWorld(t).namer(), wire.Hash32{7}
	n.start()
	defer n.stopService()
	require.Equal(t, []validation.Missing{{Hint: wire.HintATX, Hash: wire.Hash32(n.atx.ID)}},
		n.name(n.genesis+1, invented).Missing)
	n.addATX(n.atx)
	require.Equal(t, []validation.Missing{{Hint: wire.HintActiveSet, Hash: invented}},
		n.name(n.genesis+1, invented).Missing)
	n.atx.ID = wire.ATXID{2}
	n.addATXs(2, []wire.ATXID{n.atx.ID})
	require.Equal(t, string(proposal.RuleForeignATX), n.name(n.genesis+1, invented).Rule)
}

func TestActiveSet_IsRequestedOnlyWithAProofForTheLayer(t *testing.T) {
	n := indexWorld(t).namer()
	n.addATX(n.atx)
	n.start()
	defer n.stopService()
	for rule, change := range map[proposal.Rule]func(*wire.Ballot){
		proposal.RuleNoProofs:   func(b *wire.Ballot) { b.EligibilityProofs = nil },
		proposal.RuleVRF:        func(b *wire.Ballot) { b.EligibilityProofs[0].J++ },
		proposal.RuleWrongLayer: func(b *wire.Ballot) { b.Layer++ },
	} {
		b := n.ballot(n.genesis+1, wire.Hash32{7})
		change(b)
		r := n.send(b)
		require.EqualValues(t, rule, r.Rule)
		require.Empty(t, r.Missing)
	}
}

func TestActiveSet_FurtherOnesOfAnATXAreDelayed(t *testing.T) {
	n := indexWorld(t).namer()
	honest, layer := *n, n.genesis+1
	honest.key = ed25519.NewKeyFromSeed(slices.Repeat([]byte{1}, ed25519.SeedSize))
	honest.atx.ID, honest.atx.Node = wire.ATXID{2}, wire.NodeID(honest.key.Public().(ed25519.PublicKey))
	n.addATX(n.atx)
	n.addATX(honest.atx)
	n.start()
	defer n.stopService()
	requested := func(set byte) bool {
		r := n.name(layer, wire.Hash32{set})
		require.Equal(t, validation.Ignore, r.Action)
		return len(r.Missing) > 0
	}
	require.True(t, requested(1) && requested(2) && requested(1))
	require.False(t, requested(3) || requested(4))

	b := honest.ballot(layer+1, n.storeSet([]wire.ATXID{honest.atx.ID}))
	b.Votes.Base = n.ballot(layer, wire.Hash32{3}).ID()
	require.Equal(t, []validation.Missing{{Hint: wire.HintBallot, Hash: wire.Pad32(b.Votes.Base)}},
		honest.send(b).Missing)
	require.True(t, requested(3), "another identity's ballot builds on it")
	require.False(t, requested(4))

	n.at(layer + 1)
	require.True(t, requested(4))
}

func TestIndex_InventedObjectsDoNotLoadTheNextEpoch(t *testing.T) {
	params := network.Fastnet()
	params.LayersPerEpoch = 20 // the next epoch is not near
	n := indexWorldOf(t, params).namer()
	n.addATX(n.atx)
	n.start()
	defer n.stopService()
	require.NotEmpty(t, n.name(n.genesis+1, n.storeSet([]wire.ATXID{n.atx.ID, {2}})).Missing)
	b := n.ballot(n.params.FirstLayer(3), wire.Hash32{7})
	require.Equal(t, validation.Ignore, n.send(b).Action)
	b.EpochData, b.RefBallot = nil, wire.BallotID{1}
	require.Equal(t, validation.Ignore, n.send(b).Action)
	require.Equal(t, 1, n.works("load_atxs"))
}

// The network does not compare the epoch of a set with the epoch of its ballot (spec 06 §7.4).
func TestActiveSet_OfAnEpochThatIsNotLoadedYet(t *testing.T) {
	params := network.Fastnet()
	params.LayersPerEpoch = 300 // longer than the sync is ahead
	n, ids := indexWorldOf(t, params).namer(), settest.IDs(3)
	n.addATX(n.atx)
	n.addATXs(3, ids[:1])
	n.addATXs(4, ids[1:]) // published one epoch early
	n.start()
	defer n.stopService()
	for _, set := range []wire.Hash32{n.storeSetOf(3, ids[:1]), n.storeSetOf(4, ids[1:])} {
		r := n.name(n.genesis+1, set)
		require.True(t, weighed(r), r)
	}
}

// A node that syncs has the ATXs of all epochs before their layers.
func TestIndex_LoadsOnlyTheEpochsThatAreNeeded(t *testing.T) {
	const last = 100
	n := indexWorld(t).namer()
	for i, id := range settest.IDs(last) {
		n.addATXs(wire.EpochID(i+1), []wire.ATXID{id})
	}
	n.atx.PublishEpoch = last - 1
	n.addATX(n.atx)
	n.at(n.params.FirstLayer(last))
	n.start()
	require.Equal(t, 1, n.works("load_atxs"))
	r := n.name(n.params.FirstLayer(last), wire.Hash32{7})
	require.Equal(t, validation.Ignore, r.Action)
	require.Empty(t, r.Missing)
	require.Equal(t, 1, n.works("load_atxs"), "a peer cannot make it load more")
	for _, epoch := range []wire.EpochID{5, 20} {
		n.process(n.params.FirstLayer(epoch + 1))
		n.stopService()
		n.start()
		require.LessOrEqual(t, n.works("load_atxs"), 3, "after epoch %d", epoch)
	}
	n.stopService()
}

// BenchmarkStart_ATXs starts with ATXs in Postgres. The time is proportional to their number.
func BenchmarkStart_ATXs(b *testing.B) {
	const atxs = 100_000
	w := indexWorld(b)
	w.exec("CREATE INDEX ON activation.atxs (publish_epoch, seq)")
	w.addATXs(2, settest.IDs(atxs))
	w.exec("VACUUM ANALYZE activation.atxs")
	for b.Loop() {
		w.start()
		w.stopService()
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*atxs), "ns/ATX")
}
