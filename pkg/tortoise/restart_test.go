package tortoise

import (
	"encoding/binary"
	"fmt"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/wire"
)

// node is a network of one node with all identities. Only the disk and the applied
// state survive a crash.
type node struct {
	params   Params
	disk     *disk
	applied  map[wire.LayerID]wire.BlockID
	reverted []wire.LayerID

	index *ATXTable
	t     *Tortoise
	mesh  *mesh.Mesh

	// writes counts rows; the one with the number crashAt is the last before a crash.
	writes, crashAt int
	// coin returns hare's weak coin for a layer.
	coin func(wire.LayerID) bool
}

const restartSmeshers = 3

// crash is the end of a process.
type crash struct{}

func newNode(p Params) *node {
	n := &node{
		params: p, disk: newDisk(), applied: map[wire.LayerID]wire.BlockID{p.EffectiveGenesis: {}},
		coin: func(l wire.LayerID) bool { return name(l, 0, "coin")[0]&1 == 0 },
	}
	n.disk.counted, n.disk.applied = p.EffectiveGenesis, p.EffectiveGenesis
	n.start()
	return n
}

func name(layer wire.LayerID, smesher int, of string) wire.Hash32 {
	return wire.Sum(binary.BigEndian.AppendUint32(nil, uint32(layer)), []byte{byte(smesher)}, []byte(of))
}

func id20(h wire.Hash32) [20]byte { return [20]byte(h[:20]) }

func smesherID(i int) wire.NodeID { return wire.NodeID(name(0, i, "smesher")) }

func atxOf(epoch wire.EpochID, node wire.NodeID) wire.ATXID {
	return wire.ATXID(wire.Sum(node[:], []byte{byte(epoch)}))
}

// start restores the state from the disk.
func (n *node) start() {
	n.index = NewATXTable()
	for epoch, atxs := range n.disk.atxs {
		for _, atx := range atxs {
			n.index.Add(epoch, atxOf(epoch, atx.Node), atx)
		}
	}
	var err error
	if n.t, err = n.disk.restore(n.params, n.index); err != nil {
		panic(err)
	}
	n.mesh = mesh.Restore(n.disk.counted, n.Last())
}

func (n *node) Block(l wire.LayerID) (wire.BlockID, bool) {
	id, ok := n.applied[l]
	return id, ok
}

func (n *node) Last() wire.LayerID { return highest(n.applied, any1) }

// wrote is called after every write.
func (n *node) wrote() {
	n.writes++
	if n.writes == n.crashAt {
		panic(crash{})
	}
}

// store writes an input and applies it.
func (n *node) store(in Input) {
	n.disk.store(in)
	n.wrote()
	if _, err := n.t.Apply(in); err != nil {
		panic(err)
	}
}

// process handles a layer like the consensus service: tally, plan, execute, mark.
func (n *node) process(layer wire.LayerID) { n.processAll(layer, layer) }

// processAll handles the layers from first to layer as one batch.
func (n *node) processAll(first, layer wire.LayerID) {
	n.t.TallyAll(first, layer)
	for l := first; l <= layer; l++ {
		n.mesh.Advance(l)
	}
	var updates []mesh.Update
	for _, r := range n.t.Updates() {
		updates = append(updates, r.Update())
	}
	plan := n.mesh.Process(updates, n)
	if plan.Revert {
		n.reverted = append(n.reverted, plan.RevertTo)
		maps.DeleteFunc(n.disk.opinions, func(l wire.LayerID, _ wire.Hash32) bool { return l > plan.RevertTo })
		n.wrote()
		maps.DeleteFunc(n.applied, func(l wire.LayerID, _ wire.BlockID) bool { return l > plan.RevertTo })
		n.disk.applied = plan.RevertTo
		n.wrote()
		n.mesh.Reverted(plan.RevertTo)
	}
	for _, s := range plan.Steps {
		if s.Execute {
			n.applied[s.Layer], n.disk.applied = s.Block, s.Layer
			n.wrote()
		}
		n.disk.opinions[s.Layer] = s.Opinion
		for _, v := range s.Validity {
			n.disk.valid[v.ID] = v.Valid
		}
		n.wrote()
		if s.Verified {
			n.t.OnApplied(s.Layer, s.Opinion)
		}
		n.mesh.Applied(s.Layer)
	}
	if layer > n.disk.counted {
		n.disk.counted = layer
		n.wrote()
	}
}

// layer does everything that is due in a layer. It skips finished steps, so that it can
// be repeated after a crash.
func (n *node) layer(layer wire.LayerID) {
	epoch := layer.Epoch(n.params.LayersPerEpoch)
	first := (n.params.EffectiveGenesis + 1).Epoch(n.params.LayersPerEpoch)
	n.beacon(max(epoch, first)) // for epochs without a beacon protocol
	for l := n.disk.counted + 1; l < layer; l++ {
		n.process(l)
	}
	if layer > n.params.EffectiveGenesis {
		n.vote(layer, epoch)
	}
	if layer.Ordinal(n.params.LayersPerEpoch) == 1 && epoch+1 >= first {
		for i := range restartSmeshers {
			if len(n.disk.atxs[epoch+1]) > i {
				continue
			}
			atx := ATX{Node: smesherID(i), Weight: 1000 + uint64(i), Height: 100}
			n.index.Add(epoch+1, atxOf(epoch+1, atx.Node), atx)
			n.store(Input{ATX: &ATXInput{epoch + 1, atx}})
		}
	}
	if layer.Ordinal(n.params.LayersPerEpoch) == 2 && epoch >= first {
		n.beacon(epoch + 1)
	}
}

func (n *node) beacon(epoch wire.EpochID) {
	if _, ok := n.disk.beacons[epoch]; !ok {
		n.store(Input{Beacon: &BeaconInput{epoch, beaconOf(epoch)}})
	}
}

// vote publishes the ballots of a layer and sets hare's output.
func (n *node) vote(layer wire.LayerID, epoch wire.EpochID) {
	if len(n.disk.atxs[epoch]) == 0 {
		return
	}
	if _, done := n.disk.hare[layer]; !done {
		n.ballots(layer, epoch)
		if _, tossed := n.disk.coins[layer]; !tossed {
			n.store(Input{Coin: &CoinInput{layer, n.coin(layer)}})
		}
		if len(n.disk.ballots[layer]) == 0 {
			n.store(Input{Hare: &HareInput{Layer: layer}})
		} else {
			header := wire.Vote{ID: id20(name(layer, 0, "block")), LayerID: layer, Height: 90}
			if len(n.disk.blocks[layer]) == 0 {
				n.store(Input{Block: &header})
			}
			n.store(Input{Hare: &HareInput{layer, header.ID}})
		}
	}
	if n.disk.counted < layer {
		n.process(layer)
	}
}

func (n *node) ballots(layer wire.LayerID, epoch wire.EpochID) {
	n.t.Tally(layer)
	opinion, err := n.t.EncodeVotes(layer)
	if err != nil {
		return // no proposals in this layer
	}
	for i := len(n.disk.ballots[layer]); i < len(n.disk.atxs[epoch]); i++ {
		b := &Ballot{
			ID: id20(name(layer, i, "ballot")), Smesher: smesherID(i), Layer: layer, ATX: atxOf(epoch, smesherID(i)),
			Opinion: opinion.Hash, Proofs: 1, Votes: opinion.Votes,
		}
		for l := epoch.FirstLayer(n.params.LayersPerEpoch); l < layer && wire.IsZero(b.Ref); l++ {
			if len(n.disk.ballots[l]) > i {
				b.Ref = id20(name(l, i, "ballot"))
			}
		}
		if wire.IsZero(b.Ref) {
			b.EpochData = &EpochData{Beacon: beaconOf(epoch), Slots: n.params.LayersPerEpoch}
		}
		n.store(Input{Ballot: b})
	}
}

// until simulates layers. It returns the layer of a crash, if there was one.
func (n *node) until(layer, end wire.LayerID) (at wire.LayerID, crashed bool) {
	defer func() {
		switch r := recover(); r.(type) {
		case nil:
		case crash:
			crashed = true
		default:
			panic(r)
		}
	}()
	for at = layer; at < end; at++ {
		n.layer(at)
	}
	return at, false
}

// mustAgree compares the node with one without a restart.
func (n *node) mustAgree(t *testing.T, other *node, msg string) {
	t.Helper()
	require.Equal(t, other.applied, n.applied, msg)
	require.Equal(t, other.disk.opinions, n.disk.opinions, msg)
	require.Equal(t, other.disk.valid, n.disk.valid, msg)
	require.Equal(t, len(other.reverted) > 0, len(n.reverted) > 0, msg)
	require.Equal(t, other.t.Verified(), n.t.Verified(), msg)
	next := n.t.Status().Last + 1
	want, err := other.t.EncodeVotes(next)
	require.NoError(t, err, msg)
	votes, err := n.t.EncodeVotes(next)
	require.NoError(t, err, msg)
	require.Equal(t, want.Hash, votes.Hash, msg)
}

func restartParams(hdist uint32) Params {
	return Params{
		LayersPerEpoch: 4, EffectiveGenesis: 7, Hdist: hdist, Zdist: 2, Window: 1000,
		MaxExceptions: 100, BadBeaconDelay: 4,
	}
}

// TestRestart_AfterEveryWrite stops a node after each row that it writes in the first
// four epochs. After a restart, the result must be the same as without one.
func TestRestart_AfterEveryWrite(t *testing.T) {
	restored := restartParams(2)
	restored.EffectiveGenesis = 9 // a checkpoint, in the middle of an epoch
	forgetful := restartParams(2)
	forgetful.Window = 6
	for _, p := range []Params{restartParams(2), restartParams(4), restored, forgetful} {
		end := wire.EpochID(4).FirstLayer(p.LayersPerEpoch)
		if p.Window < 100 {
			end = wire.EpochID(7).FirstLayer(p.LayersPerEpoch)
		}
		steady := newNode(p)
		steady.until(0, end)
		require.Len(t, steady.applied, int(end-p.EffectiveGenesis), "every layer is applied")
		require.Empty(t, steady.reverted)
		for at := 1; at <= steady.writes; at++ {
			n := newNode(p)
			n.crashAt = at
			layer, crashed := n.until(0, end)
			require.True(t, crashed)
			n.start()
			_, crashed = n.until(layer, end)
			require.False(t, crashed)
			n.mustAgree(t, steady, fmt.Sprintf("%+v, write %d in layer %d", p, at, layer))
		}
	}
}

// TestRestart_WhileHealing stops a node after each row that it writes once the network has
// slept, while votes have not yet decided on the last blocks before that.
func TestRestart_WhileHealing(t *testing.T) {
	const stopped, woke, end = 13, 20, 44
	p := restartParams(2)
	for _, heads := range []bool{true, false} {
		woken := func(crashAt int) (n *node, before int) {
			n = newNode(p)
			n.coin = func(wire.LayerID) bool { return heads }
			n.until(0, stopped)
			n.start()
			n.crashAt = crashAt
			return n, n.writes
		}
		steady, before := woken(0)
		steady.until(woke, end)
		for at := before + 1; at <= steady.writes; at++ {
			n, _ := woken(at)
			layer, crashed := n.until(woke, end)
			require.True(t, crashed)
			n.start()
			n.until(layer, end)
			n.mustAgree(t, steady, fmt.Sprintf("the coin is heads: %t, write %d in layer %d", heads, at, layer))
		}
	}
}

// In each case the first stored ballot of a layer, on which all later ones build, is odd but valid.
func TestRestart_IsInvisibleAfterOddBallots(t *testing.T) {
	const odd, end = 25, 31
	for what, change := range map[string]func(*Ballot){
		"reference in a later layer":  func(b *Ballot) { b.Ref = id20(name(odd+2, 0, "ballot")) },
		"vote on an evicted layer":    func(b *Ballot) { b.Votes.Against = []wire.Vote{{LayerID: 15}} },
		"votes that were not decoded": func(b *Ballot) { b.Votes.Support = nil },
	} {
		p := restartParams(2)
		p.Window = 10
		n := newNode(p)
		n.until(0, end)
		running, last := n.t, n.disk.ballots[end-1][0]
		change(&n.disk.ballots[odd][0])
		n.start()
		require.True(t, n.t.stored(n.disk.ballots[odd][0].ID).inherited, what)
		for layer := n.t.evicted + 1; layer < end; layer++ {
			b := last
			b.ID, b.Layer, b.Votes = wire.BallotID{1}, end, wire.Votes{Base: last.ID, Abstain: []wire.LayerID{layer}}
			votes, err := running.decodeVotes(running.stored(last.ID).opinion, &b.Votes, end, 0)
			require.NoError(t, err)
			b.Opinion = votes.hash
			_, err = n.t.Decode(&b)
			require.NoError(t, err, "%s, and a difference in layer %d", what, layer)
		}
	}
}

func TestEncodeVotes_SkipsABaseWithABlockInAFalseLayer(t *testing.T) {
	const layer = 14
	n := newNode(restartParams(4))
	n.until(0, layer)
	b, block := n.disk.ballots[layer-1][0], n.disk.blocks[layer-1][0]
	block.LayerID--
	b.Votes, b.ID, b.Layer = wire.Votes{Base: b.ID, Support: []wire.Vote{block}}, wire.BallotID{1}, layer
	votes, err := n.t.decodeVotes(n.t.stored(b.Votes.Base).opinion, &b.Votes, layer, 0)
	require.NoError(t, err)
	b.Opinion = votes.hash
	require.NoError(t, n.t.OnBallot(&b))
	opinion, err := n.t.EncodeVotes(layer + 1)
	require.NoError(t, err)
	require.NotEqual(t, b.ID, opinion.Votes.Base)
}

func TestEncodeVotes_PrefersOnlyARecentBase(t *testing.T) {
	const layer = 14
	n := newNode(restartParams(4))
	n.until(0, layer)
	old, recent := n.disk.ballots[layer-4][1].ID, n.disk.ballots[layer-3][1].ID
	opinion, err := n.t.EncodeVotes(layer, old, recent)
	require.NoError(t, err)
	require.Equal(t, recent, opinion.Votes.Base)
}
