package tortoise

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrContradiction means that a history differs from what the node has verified or trusted before.
var ErrContradiction = errors.New("the history contradicts a verified layer")

// maxHistoryBlocks is enough for centuries of layers of five minutes.
const maxHistoryBlocks = 1 << 25

// History has the valid blocks of consecutive layers. The aggregated hash of its last layer proves all of it, so it may
// come from anybody. The zero value has no layers.
type History struct {
	// The layers are those after After, up to Last.
	After, Last wire.LayerID
	// Before is the aggregated hash of the layer After.
	Before wire.Hash32
	// Blocks ascend by layer, height and ID.
	Blocks []wire.Vote
}

// Serialize implements codec.Serializer.
func (h *History) Serialize(c *codec.Coder) {
	h.After.Serialize(c)
	h.Last.Serialize(c)
	c.Fixed(h.Before[:])
	codec.List(c, &h.Blocks, maxHistoryBlocks)
}

func (h *History) covers(id wire.LayerID) bool { return h.After < id && id <= h.Last }

// blocksOf returns the valid blocks of a layer.
func (h *History) blocksOf(id wire.LayerID) []wire.Vote {
	return h.Blocks[h.countUpTo(id-1):h.countUpTo(id)]
}

// countUpTo returns the number of blocks in a layer and in all before it.
func (h *History) countUpTo(id wire.LayerID) int {
	return sort.Search(len(h.Blocks), func(i int) bool { return h.Blocks[i].LayerID > id })
}

// hashAt returns the aggregated hash of a layer from After to Last.
func (h *History) hashAt(last wire.LayerID) wire.Hash32 {
	hash := h.Before
	for done := h.After; done < last; done++ {
		hash = OpinionHash(&hash, false, h.blocksOf(done+1))
	}
	return hash
}

// LeadsTo reports whether the history is well-formed, and gives its last layer an aggregated hash. It computes a hash
// for each layer, so the caller must limit their number.
func (h *History) LeadsTo(hash wire.Hash32) bool {
	previous := h.After
	for _, b := range h.Blocks {
		if b.LayerID < previous || !h.covers(b.LayerID) {
			return false
		}
		previous = b.LayerID
	}
	return h.hashAt(h.Last) == hash
}

// Trusted returns the last layer that is decided without votes; 0 if there is none.
func (t *Tortoise) Trusted() wire.LayerID { return t.params.Trusted.Last }

// Trust makes a history decide its layers from the next Tally on, whatever their votes are (docs/design/consensus.md).
// The history must have passed CheckHistory, and must end after Trusted.
func (t *Tortoise) Trust(h History) { t.params.Trusted = h }

// CheckHistory returns ErrContradiction if a history would revert a verified or trusted layer. The history must include
// the first layer that is not evicted.
func (t *Tortoise) CheckHistory(h *History) error {
	settled := t.evicted
	settledHash := t.before
	if genesis := t.layers.get(t.params.EffectiveGenesis); genesis != nil {
		settled = genesis.id
		settledHash = genesis.opinion
	}
	if h.hashAt(settled) != settledHash {
		return fmt.Errorf("%w: %d or an earlier one", ErrContradiction, settled)
	}
	decided := min(max(t.verified, t.Trusted()), h.Last)
	for id := settled + 1; id <= decided; id++ {
		if !slices.Equal(h.blocksOf(id), t.validBlocks(id)) {
			return fmt.Errorf("%w: %d", ErrContradiction, id)
		}
	}
	return nil
}

// validBlocks returns the valid blocks of a trusted or verified layer.
func (t *Tortoise) validBlocks(id wire.LayerID) (valid []wire.Vote) {
	if t.params.Trusted.covers(id) {
		return t.params.Trusted.blocksOf(id)
	}
	for _, b := range t.layers.get(id).blocks {
		if b.validity == support {
			valid = append(valid, b.header())
		}
	}
	return valid
}

// isTrusted reports whether a layer is decided without votes. That includes the empty layer of the genesis, on which
// backdated weight could otherwise hold up all later layers.
func (t *Tortoise) isTrusted(id wire.LayerID) bool {
	precedesHistory := id == t.params.EffectiveGenesis && t.Trusted() > 0
	return precedesHistory || t.params.Trusted.covers(id)
}

// verifyByTrust decides a layer by the trusted history. A block that no ballot has named is added, so that it is
// fetched.
func (t *Tortoise) verifyByTrust(l *layer) (ok, changed bool) {
	valid := t.params.Trusted.blocksOf(l.id)
	for _, header := range valid {
		if b := t.voted(header); !b.registered {
			t.register(l, b)
		}
	}
	t.decisions = t.decisions[:0]
	for _, b := range l.blocks {
		decision := against
		if slices.Contains(valid, b.header()) {
			decision = support
		}
		t.decisions = append(t.decisions, decision)
	}
	return decide(l.blocks, t.decisions)
}

// firstNeeded returns the oldest layer that must stay while trust verifies the layers. The nodes of that time verified
// them later, above all after a pause, so their ballots may build on older layers than the window has. Two windows of
// blocks therefore stay, however many empty layers lie between them.
func (t *Tortoise) firstNeeded(window wire.LayerID) wire.LayerID {
	trusted := &t.params.Trusted
	if !trusted.covers(t.verified) {
		return t.verified
	}
	oldest := trusted.countUpTo(t.verified) - 2*int(window)
	if oldest < 0 {
		return trusted.After
	}
	return trusted.Blocks[oldest].LayerID
}
