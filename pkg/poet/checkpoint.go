package poet

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxStatement bounds a checkpoint's statement; every statement of a network
// has 32 bytes or none.
const maxStatement = 1 << 10

// Checkpoint is the state of sequential work. The file format is specific to this
// implementation (spec 03 §20.2 allows any).
type Checkpoint struct {
	Statement   []byte
	StoredLayer uint8
	Leaves      uint64
	// Parked has the nodes without a sibling yet, the lowest layer first: one for every
	// bit set in Leaves.
	Parked []Node
}

// StoredNodes returns the number of nodes in the stored layer.
func (c *Checkpoint) StoredNodes() uint64 { return c.Leaves >> c.StoredLayer }

// Serialize implements codec.Serializer.
func (c *Checkpoint) Serialize(coder *codec.Coder) {
	coder.Bytes(&c.Statement, maxStatement)
	coder.U8(&c.StoredLayer)
	coder.Compact64(&c.Leaves)
	codec.FixedList(coder, &c.Parked, 64)
}

// Seal returns the encoded checkpoint with a checksum.
func (c *Checkpoint) Seal() ([]byte, error) {
	raw, err := codec.Encode(c)
	if err != nil {
		return nil, err
	}
	sum := wire.Sum(raw)
	return append(raw, sum[:]...), nil
}

// OpenCheckpoint decodes a result of Seal. The error is ErrCheckpoint.
func OpenCheckpoint(sealed []byte) (Checkpoint, error) {
	var c Checkpoint
	cut := len(sealed) - len(wire.Hash32{})
	badChecksum := cut < 0 || wire.Sum(sealed[:cut]) != [32]byte(sealed[cut:])
	if badChecksum || codec.Decode(sealed[:cut], &c) != nil {
		return Checkpoint{}, ErrCheckpoint
	}
	return c, nil
}
