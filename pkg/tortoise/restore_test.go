package tortoise

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// disk is a Reader with the stored objects of a run.
type disk struct {
	applied  wire.LayerID
	counted  wire.LayerID
	valid    map[wire.BlockID]bool
	atxs     map[wire.EpochID][]ATX
	beacons  map[wire.EpochID]wire.Beacon
	opinions map[wire.LayerID]wire.Hash32
	blocks   map[wire.LayerID][]wire.Vote
	hare     map[wire.LayerID]wire.BlockID
	ballots  map[wire.LayerID][]Ballot
	coins    map[wire.LayerID]bool
	nodes    []wire.NodeID
	index    ATXIndex
	err      error
}

func newDisk() *disk {
	return &disk{
		valid: make(map[wire.BlockID]bool),
		atxs:  make(map[wire.EpochID][]ATX), beacons: make(map[wire.EpochID]wire.Beacon),
		opinions: make(map[wire.LayerID]wire.Hash32), blocks: make(map[wire.LayerID][]wire.Vote),
		hare:    make(map[wire.LayerID]wire.BlockID),
		ballots: make(map[wire.LayerID][]Ballot), coins: make(map[wire.LayerID]bool),
	}
}

func (d *disk) LastApplied() wire.LayerID         { return d.applied }
func (d *disk) Malicious() []wire.NodeID          { return d.nodes }
func (d *disk) Err() error                        { return d.err }
func (d *disk) ATXs(e wire.EpochID) iter.Seq[ATX] { return slices.Values(d.atxs[e]) }

func highest[K ~uint32, T any](m map[K]T, ok func(T) bool) (top K) {
	for id, v := range m {
		if ok(v) {
			top = max(top, id)
		}
	}
	return top
}

func (d *disk) LastCounted() wire.LayerID {
	return max(d.counted, highest(d.ballots, func(list []Ballot) bool { return len(list) > 0 }))
}

func any1[T any](T) bool { return true }

func (d *disk) LastLayer() wire.LayerID {
	return max(d.LastCounted(), highest(d.blocks, any1), highest(d.hare, any1), highest(d.coins, any1))
}

func (d *disk) LastValid() wire.LayerID {
	return highest(d.blocks, func(list []wire.Vote) bool {
		return slices.ContainsFunc(list, func(v wire.Vote) bool { return d.valid[v.ID] })
	})
}

func (d *disk) LastEpoch() wire.EpochID { return max(highest(d.atxs, any1), highest(d.beacons, any1)) }

func (d *disk) Beacon(e wire.EpochID) (wire.Beacon, bool) {
	b, ok := d.beacons[e]
	return b, ok
}

func (d *disk) Opinion(l wire.LayerID) (wire.Hash32, bool) {
	h, ok := d.opinions[l]
	return h, ok
}

func (d *disk) Blocks(l wire.LayerID) (out []RecoveredBlock) {
	for _, b := range d.blocks[l] {
		valid, decided := d.valid[b.ID]
		out = append(out, RecoveredBlock{Header: b, Valid: valid, Invalid: decided && !valid})
	}
	return out
}

func (d *disk) HareOutput(l wire.LayerID) (wire.BlockID, bool) {
	id, ok := d.hare[l]
	return id, ok
}

func (d *disk) Ballots(l wire.LayerID) []Ballot {
	raw, err := EncodeDigest(d.ballots[l])
	ballots, also := DecodeDigest(nil, l, raw)
	d.err = errors.Join(d.err, err, also)
	return ballots
}

func (d *disk) restore(params Params, index ATXIndex) (*Tortoise, error) {
	d.index = index
	return Restore(params, index, d)
}

func (d *disk) ATXsByID(target wire.EpochID, ids []wire.ATXID, found func(int, ATX)) {
	for i, id := range ids {
		if atx, ok := d.index.ATX(target, id); ok {
			found(i, atx)
		}
	}
}

func (d *disk) Ballot(id wire.BallotID) (Ballot, bool) {
	for _, layer := range d.ballots {
		if i := slices.IndexFunc(layer, func(b Ballot) bool { return b.ID == id }); i >= 0 {
			return layer[i], true
		}
	}
	return Ballot{}, false
}

func (d *disk) Coin(l wire.LayerID) (bool, bool) {
	coin, ok := d.coins[l]
	return coin, ok
}

// store writes the objects of an input before it is applied.
func (d *disk) store(in Input) {
	switch {
	case in.ATX != nil:
		d.atxs[in.ATX.Target] = append(d.atxs[in.ATX.Target], in.ATX.ATX)
	case in.Malfeasance != nil:
		d.nodes = append(d.nodes, *in.Malfeasance)
	case in.Beacon != nil:
		d.beacons[in.Beacon.Epoch] = in.Beacon.Beacon
	case in.Coin != nil:
		d.coins[in.Coin.Layer] = in.Coin.Coin
	case in.Block != nil:
		d.blocks[in.Block.LayerID] = append(d.blocks[in.Block.LayerID], *in.Block)
	case in.Hare != nil:
		d.hare[in.Hare.Layer] = in.Hare.Block
	case in.Ballot != nil:
		d.ballots[in.Ballot.Layer] = append(d.ballots[in.Ballot.Layer], *in.Ballot)
	}
}

// fingerprint differs if a ballot has changed the state, or votes that stored ballots share.
func (t *Tortoise) fingerprint() string {
	var out strings.Builder
	fmt.Fprintln(&out, t.Status(), t.totalGood, t.places, t.retry, t.delayed, t.retained, t.layers.ahead)
	for id := t.layers.first; id < t.layers.end()+128; id++ {
		l := t.layers.get(id)
		if l == nil {
			continue
		}
		fmt.Fprintln(&out, *l)
		for _, b := range l.blocks {
			fmt.Fprintln(&out, *b)
		}
		for _, o := range l.opinions {
			for s := o.tail; s != nil; s = s.prev {
				fmt.Fprintln(&out, *s, *s.slots)
			}
		}
	}
	return out.String()
}

// stored returns a ballot that must be known.
func (t *Tortoise) stored(id wire.BallotID) ballot {
	l, at := t.find(&id)
	return l.ballot(at)
}

func TestRestore_ReportsReadErrors(t *testing.T) {
	broken := errors.New("disk failure")
	_, err := Restore(small8(), NewATXTable(), &disk{err: broken})
	require.ErrorIs(t, err, broken)
}

// TestRestore_RebuildMatchesOriginal stops a run after each layer, rebuilds the state from stored
// objects only, and continues: opinions, results and votes must be the same.
func TestRestore_RebuildMatchesOriginal(t *testing.T) {
	s := newSim(small8(), 8, 4, 3)
	s.disk = newDisk()
	for layer := s.params.EffectiveGenesis + 1; layer < 60; layer++ {
		s.layer(layer)
		s.disk.counted = layer
		rebuilt, err := s.disk.restore(s.params, s.index)
		require.NoError(t, err)
		require.Equal(t, s.t.verified, rebuilt.verified)
		require.Equal(t, s.t.mode, rebuilt.mode)
		for id := max(rebuilt.evicted, s.params.EffectiveGenesis) + 1; id <= layer; id++ {
			require.Len(t, rebuilt.layers.get(id).ballots, s.perLayer, "with those that refer to evicted ones")
		}
		for id := max(s.t.evicted, rebuilt.evicted) + 1; id <= layer; id++ {
			require.Equal(t, s.t.layers.get(id).opinion, rebuilt.layers.get(id).opinion, "layer %d at %d", id, layer)
		}
		mine, err := s.t.EncodeVotes(layer + 1)
		require.NoError(t, err)
		theirs, err := rebuilt.EncodeVotes(layer + 1)
		require.NoError(t, err)
		require.Equal(t, mine.Hash, theirs.Hash)
		if layer%5 == 0 {
			s.t = rebuilt
		}
	}
	require.Greater(t, s.t.evicted, s.params.EffectiveGenesis+20)
}

func small8() Params {
	return Params{
		LayersPerEpoch: 4, EffectiveGenesis: 7, Hdist: 3, Zdist: 2, Window: 8, MaxExceptions: 100, BadBeaconDelay: 4,
	}
}
