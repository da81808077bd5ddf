package tortoise

import (
	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Mode determines how votes are counted.
type Mode uint8

const (
	// Verifying: only ballots that agree with the local opinion count. This is the
	// initial mode. becomeFull ends it when a layer that votes should have decided is
	// not verified.
	Verifying Mode = iota
	// Full: all votes count. becomeVerifying ends it when both modes verify all layers.
	Full
)

func (m Mode) String() string {
	if m == Full {
		return "full"
	}
	return "verifying"
}

// Tortoise is the state of vote counting (spec 06 §9.2).
type Tortoise struct {
	params Params
	index  ATXIndex

	last, processed, verified, evicted wire.LayerID
	// everVerified is the highest value that verified has had.
	everVerified wire.LayerID
	// pending is the lowest layer whose result is not applied; 0 is none.
	pending        wire.LayerID
	localThreshold fixed.Num
	mode           Mode
	totalGood      fixed.Num
	// counted is the last layer of full counting.
	counted wire.LayerID

	epochs map[wire.EpochID]*epoch
	layers layers
	places places
	// before is the opinion of layer evicted, on which the opinion of the first retained layer is based.
	before    wire.Hash32
	malicious map[wire.NodeID]struct{}
	// retry has ballots that arrived before their epoch's beacon.
	retry []place
	// delayed has the delayed ballots, by the layer in which they are counted.
	delayed map[wire.LayerID][]place
	// toWithdraw has the contradicted ATXs whose earlier ballots still have weight.
	toWithdraw map[wire.ATXID]struct{}
	// dropped has the epochs that were evicted since the last Effects.
	dropped []wire.EpochID

	// recovering: ballots are from the local database.
	recovering bool
	retained   map[wire.LayerID][]*segment
	expected   expectation
	buf        []byte
	decisions  []int8
}

// New returns the state at the effective genesis (spec 06 §9.2). The index is read only
// during calls.
func New(params Params, index ATXIndex) *Tortoise {
	g := params.EffectiveGenesis
	t := &Tortoise{
		params: params, index: index,
		last: g, processed: g, pending: g, counted: g, evicted: g - 1,
		epochs:     make(map[wire.EpochID]*epoch),
		layers:     newLayers(g),
		places:     newPlaces(0, params.Seed),
		malicious:  make(map[wire.NodeID]struct{}),
		toWithdraw: make(map[wire.ATXID]struct{}),
		delayed:    make(map[wire.LayerID][]place),
		retained:   make(map[wire.LayerID][]*segment),
	}
	t.layers.extend(g)
	genesis := t.layers.get(g)
	genesis.terminated = true
	genesis.opinion = OpinionHash(nil, false, nil)
	return t
}

// Status describes the progress of counting.
type Status struct {
	Last, Processed, Verified, Evicted wire.LayerID
	// Pending is the lowest layer that Updates reports; 0 is none.
	Pending wire.LayerID
	Mode    Mode
	// Counted is the last layer of full counting.
	Counted        wire.LayerID
	LocalThreshold fixed.Num
	// Retriable is the number of ballots that wait for a beacon, RetriableSince the
	// layer of the first. While there are any, EncodeVotes fails.
	Retriable      int
	RetriableSince wire.LayerID
}

// Status returns the progress of counting.
func (t *Tortoise) Status() Status {
	s := Status{
		Last: t.last, Processed: t.processed, Verified: t.verified, Evicted: t.evicted,
		Pending: t.pending, Mode: t.mode, Counted: t.counted,
		LocalThreshold: t.localThreshold, Retriable: len(t.retry),
	}
	if len(t.retry) > 0 {
		s.RetriableSince = t.retry[0].layer
	}
	return s
}

// Verified returns the layer up to which all layers are verified.
func (t *Tortoise) Verified() wire.LayerID { return t.verified }

// Effects are actions for the caller.
type Effects struct {
	// DroppedEpochs has epochs that are no longer needed in the ATXIndex.
	DroppedEpochs []wire.EpochID
}

func (t *Tortoise) effects() Effects {
	dropped := t.dropped
	t.dropped = nil
	return Effects{DroppedEpochs: dropped}
}

func (t *Tortoise) epochOf(layer wire.LayerID) wire.EpochID {
	return layer.Epoch(t.params.LayersPerEpoch)
}

func (t *Tortoise) epochAt(id wire.EpochID) *epoch {
	e := t.epochs[id]
	if e == nil {
		e = new(epoch)
		t.epochs[id] = e
	}
	return e
}

// markPending marks the results from a layer on as changed, so that Updates returns them.
func (t *Tortoise) markPending(layer wire.LayerID) {
	if t.pending == 0 || layer < t.pending {
		t.pending = layer
	}
}
