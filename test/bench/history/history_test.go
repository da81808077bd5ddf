package history_test

import (
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	stored "github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/bench/history"
)

func open(t *testing.T, dir string) *history.History {
	t.Helper()
	p := network.Mainnet()
	p.Genesis.Time, p.LayersPerEpoch, p.TickSize = time.Unix(1_700_000_000, 0), history.MinLayers, 1
	p.Post.LabelsPerUnit, p.Post.MinNumUnits, p.Post.ScryptN = 32, 1, 2
	p.Post.PowDifficulty = network.Fastnet().Post.PowDifficulty
	h, err := history.Open(t.Context(), dir, p,
		history.Size{ATXs: 2500, Older: []int{400}, Identities: 3, Returning: 10}, func(string) {})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, h.Close()) })
	return h
}

// collect returns all rows, which must be as many as the history counts.
func collect[T any](t *testing.T, h *history.History, k stored.Kind, rows iter.Seq2[T, error]) (all []T) {
	t.Helper()
	for row, err := range rows {
		require.NoError(t, err)
		all = append(all, row)
	}
	require.Len(t, all, h.Count(k), k)
	return all
}

func decode[T any, P interface {
	*T
	codec.Serializer
}](t *testing.T, blob []byte) P {
	t.Helper()
	value := P(new(T))
	require.NoError(t, codec.Decode(blob, value))
	return value
}

func TestHistory_SameRowsFromItsTables(t *testing.T) {
	needs.Time(t)
	dir, ctx := t.TempDir(), t.Context()
	h, again := open(t, dir), open(t, dir)
	require.Equal(t, collect(t, h, stored.ATXs, h.ATXs(ctx)), collect(t, again, stored.ATXs, again.ATXs(ctx)))
	require.Equal(t, collect(t, h, stored.Layers, h.Layers(ctx)), collect(t, again, stored.Layers, again.Layers(ctx)))
	collect(t, h, stored.Accounts, h.Accounts(ctx))
	collect(t, h, stored.Rewards, h.Rewards(ctx))
	collect(t, h, stored.Certificates, h.Certificates(ctx))
	collect(t, h, stored.PoetProofs, h.PoetProofs(ctx))
	for _, row := range collect(t, h, stored.ActiveSets, h.ActiveSets(ctx)) {
		set := decode[wire.EpochActiveSet](t, row.Blob)
		require.Equal(t, row.ID, set.Hash())
		require.True(t, slices.IsSortedFunc(set.Set, wire.Compare[wire.ATXID]))
	}
	set := h.Set(h.Current(), 5)
	require.Equal(t, set.Part(0, set.Size()), slices.Concat(set.Part(0, 1), set.Part(1, 40), set.Part(41, 1<<30)))
}

// counter is a tortoise with the past of a history.
type counter struct {
	*tortoise.Tortoise
	atxs map[wire.ATXID]stored.ATX
}

// ATX implements tortoise.ATXIndex.
func (c *counter) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	a, ok := c.atxs[id]
	ok = ok && a.PublishEpoch+1 == target
	return tortoise.ATX{Node: a.NodeID, Weight: a.Weight, Height: a.BaseHeight + a.Ticks}, ok
}

// Heights implements tortoise.ATXIndex.
func (c *counter) Heights(target wire.EpochID) (heights []uint64) {
	for id := range c.atxs {
		if a, ok := c.ATX(target, id); ok {
			heights = append(heights, a.Height)
		}
	}
	return heights
}

func (c *counter) addLayer(t *testing.T, layer wire.LayerID, ballots []*wire.Ballot, block wire.Vote) {
	t.Helper()
	for _, b := range ballots {
		require.NoError(t, c.OnBallot(new(tortoise.BallotOf(b))))
	}
	if !wire.IsZero(block.ID) {
		c.OnBlock(block)
	}
	c.OnHareOutput(layer, block.ID)
	c.Tally(layer)
}

func count(t *testing.T, h *history.History) *counter {
	t.Helper()
	p, ctx := h.Params(), t.Context()
	c := &counter{atxs: make(map[wire.ATXID]stored.ATX)}
	c.Tortoise = tortoise.New(tortoise.ParamsOf(&p, p.EffectiveGenesis()), c)
	for _, row := range collect(t, h, stored.ATXs, h.ATXs(ctx)) {
		require.Equal(t, row.ID, decode[wire.ActivationTxV1](t, row.Blob).ID())
		c.atxs[row.ID] = row
		a, _ := c.ATX(row.PublishEpoch+1, row.ID)
		require.NoError(t, c.OnATX(row.PublishEpoch+1, a))
	}
	for _, b := range collect(t, h, stored.Beacons, h.Beacons(ctx)) {
		c.OnBeacon(b.Epoch, b.Beacon)
	}
	ballots := make(map[wire.LayerID][]*wire.Ballot)
	for _, row := range collect(t, h, stored.Ballots, h.Ballots(ctx)) {
		ballots[row.Layer] = append(ballots[row.Layer], decode[wire.Ballot](t, row.Blob))
	}
	for _, row := range collect(t, h, stored.Blocks, h.Blocks(ctx)) {
		b := decode[wire.Block](t, row.Blob)
		require.Equal(t, row.ID, b.ID())
		c.addLayer(t, row.Layer, ballots[row.Layer], wire.Vote{ID: row.ID, LayerID: row.Layer, Height: b.TickHeight})
	}
	return c
}

// The live layers cross the epoch's change, and one of them is empty.
func TestHistory_VerifiedByTortoise(t *testing.T) {
	needs.Time(t)
	h := open(t, t.TempDir())
	p, c, n := h.Params(), count(t, h), h.NewNetwork()
	require.Equal(t, h.Last()-1, c.Verified())
	c.OnBeacon(h.Current()+1, history.Beacon(h.Current()+1))
	blocks, last := make(map[wire.LayerID]wire.BlockID), p.FirstLayer(h.Current()+1)+4
	for layer := h.Last() + 1; layer <= last; layer++ {
		proposals, err := n.Proposals(layer, history.Mesh{Blocks: blocks}, nil)
		require.NoError(t, err)
		local, err := c.EncodeVotes(layer)
		require.NoError(t, err)
		var ballots []*wire.Ballot
		for _, proposed := range proposals {
			require.Equal(t, local.Hash, proposed.OpinionHash)
			requireEligible(t, &p, &proposed.Ballot, c.atxs[proposed.AtxID].VRFNonce)
			ballots = append(ballots, &proposed.Ballot)
		}
		blocks[layer] = (wire.BlockID{byte(layer)})
		if layer == h.Last()+2 {
			blocks[layer] = wire.BlockID{}
		}
		height := c.atxs[ballots[0].AtxID].BaseHeight
		c.addLayer(t, layer, ballots, wire.Vote{ID: blocks[layer], LayerID: layer, Height: height})
	}
	require.GreaterOrEqual(t, c.Verified(), last-2)
}

func requireEligible(t *testing.T, p *network.Params, b *wire.Ballot, nonce uint64) {
	t.Helper()
	epoch, prefix, slot := p.Epoch(b.Layer), p.Genesis.ID(), &b.EligibilityProofs[0]
	require.True(t, signing.NewVerifier(prefix[:]).Verify(signing.Ballot, b.SmesherID, b.SignedBytes(), b.Signature))
	message := proposal.SlotMessage(history.Beacon(epoch), epoch, nonce, slot.J)
	require.True(t, vrf.Verify(b.SmesherID, message, slot.Sig))
	require.Equal(t, b.Layer, vrf.EligibleLayer(slot.Sig, epoch, p.LayersPerEpoch))
}

func TestIntake_ValidProofs(t *testing.T) {
	needs.Time(t)
	h := open(t, t.TempDir())
	p := h.Params()
	_, err := h.Intake(t.Context(), 5, 6, true)
	require.ErrorContains(t, err, "has 5 left")
	in, err := h.Intake(t.Context(), 5, 5, true)
	require.NoError(t, err)
	require.NoError(t, poet.VerifyMessage(in.Round))
	verifier, err := post.NewVerifier(post.Params{
		K1: p.Post.K1, K2: p.Post.K2, LabelsPerUnit: p.Post.LabelsPerUnit, MinNumUnits: 1, MaxNumUnits: 1,
		Scrypt: post.Scrypt{N: uint64(p.Post.ScryptN), R: 1, P: 1},
	}, nil, 1)
	require.NoError(t, err)
	for _, blob := range in.ATXs {
		require.InDelta(t, 960, len(blob), 30)
		a := decode[wire.ActivationTxV1](t, blob)
		member, proof := a.NIPost.Membership, a.NIPost.Post
		require.NoError(t, poet.VerifyMembership(in.Round.Statement, []poet.Node{a.NIPostChallengeV1.Hash()},
			[]uint64{member.LeafIndex}, member.Nodes))
		require.NoError(t, verifier.Verify(&post.Task{
			Statement: post.Statement{
				NodeID: a.SmesherID, CommitmentATX: p.Genesis.GoldenATX(), Challenge: wire.Hash32(in.Round.Ref()),
				NumUnits: 1,
			},
			Proof: post.Proof{Nonce: proof.Nonce, Indices: proof.Indices}, Select: post.All(), PowVerified: true,
		}))
	}
}
