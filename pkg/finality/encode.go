package finality

import (
	"fmt"
	"math"

	"github.com/smeshery/smeshery/pkg/codec"
)

// Encode returns the form in which a Watch is stored.
func (w *Watch) Encode() []byte { return codec.MustEncode((*stored)(w)) }

// Decode returns a stored Watch. Its next Observe reads the layers that have passed since.
func Decode(layersPerEpoch uint32, raw []byte) (*Watch, error) {
	w := &Watch{layersPerEpoch: layersPerEpoch}
	if err := codec.Decode(raw, (*stored)(w)); err != nil {
		return nil, fmt.Errorf("decode the recent voters: %w", err)
	}
	w.index()
	return w, nil
}

type stored Watch

// Serialize implements codec.Serializer.
func (w *stored) Serialize(c *codec.Coder) {
	c.Compact64(&w.salt)
	c.Compact32((*uint32)(&w.observed))
	c.Compact32((*uint32)(&w.settled))
	c.Compact32((*uint32)(&w.since))
	c.U8((*uint8)(&w.verdict))
	share := math.Float64bits(w.share)
	c.Compact64(&share)
	w.share = math.Float64frombits(share)
	codec.List(c, &w.voters, math.MaxUint32)
}

// Serialize implements codec.Serializer.
func (v *voter) Serialize(c *codec.Coder) {
	c.Fixed(v.node[:])
	c.Compact64(&v.weight)
	c.Compact64(&v.nextWeight)
	c.Compact32((*uint32)(&v.joined))
	c.Compact32((*uint32)(&v.last))
	c.Compact32(&v.slots)
	c.Compact32(&v.slotsBefore)
}
