package tortoise

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

// voter is a smesher of a chaotic network.
type voter struct {
	node   wire.NodeID
	weight uint64
	height uint64
	atx    wire.ATXID
	ref    wire.BallotID
}

// chaos simulates a network with many failures: hare fails or is late, nodes vote at
// random, beacons differ or are missing, blocks never arrive.
type chaos struct {
	*pair
	t      *rapid.T
	serial uint64
	voters []*voter
	blocks []wire.Vote
	sent   []*Ballot
	disk   *disk
	held   []held
}

// held is a decoded ballot that is stored later.
type held struct {
	*Ballot
	voter *voter
	model *modelBallot
	from  wire.LayerID
	local *Decoded
}

func (c *chaos) one(n int, name string) bool { return rapid.IntRange(0, n-1).Draw(c.t, name) == 0 }

func (c *chaos) fresh() [32]byte {
	c.serial++
	return wire.Sum([]byte{byte(c.serial), byte(c.serial >> 8)})
}

func (c *chaos) id() [20]byte {
	id := c.fresh()
	return [20]byte(id[:20])
}

// both applies an input to both implementations and compares their states.
func (c *chaos) both(in Input) {
	if in.Ballot == nil {
		c.disk.store(in)
	}
	rule := c.step(in)
	effects, err := c.pair.t.Apply(in)
	require.Equal(c.t, string(rule), class(err))
	c.effects(effects)
	c.compare()
}

func (c *chaos) compare() {
	require.Equal(c.t, c.m.state(), c.state())
	require.Equal(c.t, c.m.dump(), c.layers())
	require.Equal(c.t, text(c.m.totalGood), text(c.pair.t.totalGood))
}

func (c *chaos) open(epoch wire.EpochID) {
	for _, v := range c.voters {
		if c.one(12, "malicious before its atx") {
			c.markMalicious(v)
		}
		v.atx, v.ref = c.fresh(), (wire.BallotID{})
		if c.one(10, "without atx") {
			v.atx = wire.ATXID{}
			continue
		}
		atx := ATX{Node: v.node, Weight: v.weight, Height: v.height}
		c.index.Add(epoch, v.atx, atx)
		c.both(Input{ATX: &ATXInput{epoch, atx}})
	}
}

func (c *chaos) markMalicious(v *voter) {
	c.index.SetMalicious(v.node)
	c.both(Input{Malfeasance: &v.node})
}

func beaconOf(epoch wire.EpochID) wire.Beacon { return wire.Beacon{1, byte(epoch)} }

// ballot returns a ballot of a voter in a layer, with the local opinion or random votes.
func (c *chaos) ballot(v *voter, layer wire.LayerID, local *wire.Opinion) {
	if v.atx == (wire.ATXID{}) {
		return
	}
	epoch := layer.Epoch(c.params.LayersPerEpoch)
	b := &Ballot{
		ID: c.id(), Smesher: v.node, Layer: layer, ATX: v.atx, Proofs: rapid.IntRange(1, 3).Draw(c.t, "proofs"),
		Malicious: c.one(25, "malicious ballot"),
	}
	if ref := c.m.ballots[v.ref]; ref != nil && c.m.epochOf(ref.layer) == epoch {
		b.Ref = v.ref
	} else {
		b.EpochData = &EpochData{Beacon: beaconOf(epoch), Slots: uint32(rapid.IntRange(1, 7).Draw(c.t, "slots"))}
		if c.one(6, "other beacon") {
			b.EpochData.Beacon = wire.Beacon{9}
		}
	}
	if local != nil && !c.one(3, "votes at random") {
		b.Opinion, b.Votes = local.Hash, local.Votes
	} else if !c.votes(b) {
		return
	}
	if !c.one(4, "held") {
		c.both(Input{Ballot: b})
		c.stored(v, b)
		return
	}
	model, from, rule := c.m.decode(b)
	decoded, err := c.pair.t.Decode(b)
	require.Equal(c.t, string(rule), class(err))
	if err == nil {
		require.Equal(c.t, text(model.weight), text(decoded.Weight()))
		c.held = append(c.held, held{b, v, model, from, decoded})
	}
}

// release stores ballots that were decoded earlier.
func (c *chaos) release() {
	for _, h := range c.held {
		malicious := c.one(10, "equivocated")
		rule, err := c.m.store(h.model, h.from, malicious), c.pair.t.Store(h.local, malicious)
		require.Equal(c.t, string(rule), class(err))
		c.compare()
		c.stored(h.voter, h.Ballot)
	}
	c.held = nil
}

func (c *chaos) stored(v *voter, b *Ballot) {
	if c.m.ballots[b.ID] == nil {
		return
	}
	c.sent = append(c.sent, b)
	c.disk.store(Input{Ballot: b})
	if b.EpochData != nil {
		v.ref = b.ID
	}
}

// votes generates a random difference to a known base, and sets the matching opinion hash.
func (c *chaos) votes(b *Ballot) bool {
	base := &modelBallot{layer: c.params.EffectiveGenesis}
	if len(c.sent) > 0 && !c.one(6, "on genesis") {
		at := len(c.sent) - 1 - rapid.IntRange(0, min(20, len(c.sent)-1)).Draw(c.t, "base")
		if base = c.m.ballots[c.sent[at].ID]; base == nil || base.layer >= b.Layer {
			return false
		}
		b.Votes.Base = base.id
	}
	for range rapid.IntRange(0, 3).Draw(c.t, "support") {
		if len(c.blocks) > 0 {
			v := c.blocks[len(c.blocks)-1-rapid.IntRange(0, min(9, len(c.blocks)-1)).Draw(c.t, "block")]
			if c.one(8, "other height") {
				v.Height++
			}
			if c.one(8, "unknown block") {
				v.ID = c.id()
			}
			b.Votes.Support = append(b.Votes.Support, v)
		}
	}
	for v := base.votes; v != nil; v = v.prev {
		if len(v.support) > 0 && c.one(8, "withdraws") {
			b.Votes.Against = append(b.Votes.Against, v.support...)
			if c.one(8, "from another height") {
				b.Votes.Against[0].Height++
			}
		}
	}
	if c.one(4, "abstains") {
		b.Votes.Abstain = append(b.Votes.Abstain, b.Layer-wire.LayerID(rapid.IntRange(1, 4).Draw(c.t, "back")))
	}
	tail, _, rule := c.m.decodeVotes(base, &b.Votes, b.Layer)
	if rule == "" {
		b.Opinion = tail.hash
	}
	return true
}

func (c *chaos) play(layer wire.LayerID) {
	l := c.params.LayersPerEpoch
	epoch := layer.Epoch(l)
	if layer.FirstInEpoch(l) || layer == c.params.EffectiveGenesis+1 {
		c.open(epoch)
	}
	if e := c.m.epochs[epoch]; (e == nil || !e.hasBeacon) && !c.one(3, "beacon is late") {
		c.both(Input{Beacon: &BeaconInput{epoch, beaconOf(epoch)}})
	}
	want, rule := c.m.encode(layer)
	got, err := c.pair.t.EncodeVotes(layer)
	require.Equal(c.t, string(rule), class(err))
	if err == nil {
		require.Equal(c.t, want, got)
	}
	for _, v := range c.voters {
		if !c.one(4, "sleeps") {
			c.ballot(v, layer, got)
		}
	}
	for range rapid.IntRange(0, 2).Draw(c.t, "blocks") {
		b := wire.Vote{ID: c.id(), LayerID: layer, Height: uint64(rapid.IntRange(0, 5).Draw(c.t, "height") * 5)}
		c.blocks = append(c.blocks, b)
		if !c.one(8, "no body") {
			c.both(Input{Block: &b})
		}
	}
	c.hare(layer)
	if c.one(4, "late") && layer > c.params.EffectiveGenesis+4 {
		c.late(layer)
	}
	if !c.one(6, "no coin") {
		c.both(Input{Coin: &CoinInput{layer, c.one(2, "coin")}})
	}
	if !c.one(5, "busy") {
		c.both(Input{Tally: &layer})
		c.apply()
	}
}

func (c *chaos) hare(layer wire.LayerID) {
	var output wire.BlockID
	if len(c.blocks) > 0 {
		if b := c.blocks[len(c.blocks)-1]; b.LayerID == layer && !c.one(8, "empty") {
			output = b.ID
		}
	}
	if !c.one(5, "hare fails") {
		c.both(Input{Hare: &HareInput{layer, output}})
	}
}

// late applies inputs for an old layer.
func (c *chaos) late(layer wire.LayerID) {
	back := layer - wire.LayerID(rapid.IntRange(1, 3).Draw(c.t, "late by"))
	if back.Epoch(c.params.LayersPerEpoch) == layer.Epoch(c.params.LayersPerEpoch) {
		c.ballot(rapid.SampledFrom(c.voters).Draw(c.t, "late voter"), back, nil)
	}
	if len(c.blocks) > 0 {
		b := rapid.SampledFrom(c.blocks).Draw(c.t, "late block")
		c.both(Input{Block: &b})
		if c.one(2, "late output") {
			c.both(Input{Hare: &HareInput{b.LayerID, b.ID}})
		}
	}
	if c.one(3, "malicious") {
		c.markMalicious(rapid.SampledFrom(c.voters).Draw(c.t, "who"))
	}
}

func (c *chaos) apply() {
	for _, r := range c.pair.t.Updates() {
		if r.Verified && !c.one(8, "mesh is behind") {
			c.both(Input{Applied: &AppliedInput{r.Layer, r.Opinion}})
		}
	}
}

// restart rebuilds both implementations from stored objects (spec 06 §9.14).
func (c *chaos) restart() {
	old := c.m
	c.pair.t, c.m = New(c.params, c.index), newModel(c.params, c.index)
	start, last := c.params.EffectiveGenesis+1, old.last
	if x := old.epochOf(old.verified).FirstLayer(c.params.LayersPerEpoch); x > start && x-1 > old.evicted &&
		!c.one(4, "whole") {
		opinion, prev := old.layer(x).opinion, old.layer(x-1).opinion
		c.m.recoverFrom(x, opinion, prev)
		c.pair.t.recoverFrom(x, opinion, prev)
		start = x
	}
	for node := range old.malicious {
		c.m.malicious[node] = true
		c.pair.t.OnMalfeasance(node)
	}
	c.m.verified, c.pair.t.verified = old.verified, old.verified
	c.m.updateLast(last)
	c.pair.t.updateLast(last)
	for id := start; id <= last; id++ {
		if id.FirstInEpoch(c.params.LayersPerEpoch) || id == c.params.EffectiveGenesis+1 {
			c.recoverEpoch(id.Epoch(c.params.LayersPerEpoch))
		}
		c.recoverLayer(old, id)
	}
	c.both(Input{Tally: &last})
	c.apply()
}

func (c *chaos) recoverEpoch(id wire.EpochID) {
	for _, atx := range c.disk.atxs[id] {
		c.m.onATX(id, atx)
		require.NoError(c.t, c.pair.t.OnATX(id, atx))
	}
	if beacon, ok := c.disk.beacons[id]; ok {
		c.m.onBeacon(id, beacon)
		c.pair.t.OnBeacon(id, beacon)
	}
	c.compare()
}

func (c *chaos) recoverLayer(old *model, id wire.LayerID) {
	var blocks []RecoveredBlock
	for _, b := range old.layer(id).blocks {
		if b.data {
			blocks = append(blocks, RecoveredBlock{Header: b.Vote, Valid: b.validity == support})
		}
	}
	var hare *wire.BlockID
	if output, ok := c.disk.hare[id]; ok && within(c.params.Hdist, id, old.last) {
		hare = &output
	}
	c.m.recoverBlocks(id, blocks, hare)
	c.pair.t.recoverBlocks(id, blocks, hare)
	c.compare()
	for _, first := range []bool{true, false} {
		for _, b := range c.disk.ballots[id] {
			if (b.EpochData != nil) == first {
				b.Malicious = false
				require.Equal(c.t, c.m.recoverBallot(&b), c.pair.t.recoverBallot(&b))
				c.compare()
			}
		}
	}
	if coin, ok := c.disk.coins[id]; ok {
		c.m.onCoin(id, coin)
		c.pair.t.OnWeakCoin(id, coin)
	}
}

// TestTortoise_MatchesModelInChaos compares the whole state after every call.
func TestTortoise_MatchesModelInChaos(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := uint32(rapid.IntRange(2, 8).Draw(t, "layers per epoch"))
		p := Params{LayersPerEpoch: l, EffectiveGenesis: wire.LayerID(2*l - 1)}
		if rapid.Bool().Draw(t, "checkpoint") {
			// Votes soon need another segment.
			p.EffectiveGenesis = segmentSize - wire.LayerID(rapid.IntRange(1, 20).Draw(t, "before segment"))
		}
		p.Hdist = uint32(rapid.IntRange(1, 6).Draw(t, "hdist"))
		p.Zdist = uint32(rapid.IntRange(1, int(p.Hdist)).Draw(t, "zdist"))
		p.Window = uint32(rapid.IntRange(1, 30).Draw(t, "window"))
		p.BadBeaconDelay = uint32(rapid.IntRange(1, 8).Draw(t, "bad beacon delay"))
		p.MaxExceptions = rapid.SampledFrom([]int{2, 10, 100}).Draw(t, "exceptions")
		c := &chaos{pair: newPair(p), t: t, disk: newDisk()}
		for range rapid.IntRange(1, 7).Draw(t, "voters") {
			v := &voter{node: c.fresh(), weight: uint64(rapid.IntRange(200, 4000).Draw(t, "weight"))}
			if c.one(8, "whale") {
				v.weight *= 40
			}
			v.height = uint64(rapid.IntRange(1, 5).Draw(t, "height") * 5)
			c.voters = append(c.voters, v)
		}
		end := p.EffectiveGenesis + wire.LayerID(rapid.IntRange(3, 30).Draw(t, "layers"))
		for layer := p.EffectiveGenesis + 1; layer <= end; layer++ {
			c.play(layer)
			if c.one(3, "release") {
				c.release()
			}
			if c.one(25, "restart") {
				c.held = nil
				c.restart()
			}
		}
	})
}
