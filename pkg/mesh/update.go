package mesh

import "github.com/smeshery/smeshery/pkg/wire"

// Flags describe a block in an update.
type Flags uint8

// Flags of spec 06 §9.12.
const (
	// Valid and Invalid are the tortoise's decision; a block with neither is undecided.
	Valid Flags = 1 << iota
	Invalid
	// Hare: the block is hare's output.
	Hare
	// Data: the block's body is stored.
	Data
	// Local: this node votes for the block.
	Local
)

// Block is a block of an update.
type Block struct {
	ID    wire.BlockID
	Flags Flags
}

// Update is the tortoise's view of a layer, in layer order.
type Update struct {
	Layer    wire.LayerID
	Verified bool
	// Opinion is the aggregated hash of the layer.
	Opinion wire.Hash32
	Blocks  []Block
	// Leading is set if the layer is not verified, but a clear majority of its votes agrees on a block, or on none
	// (zero). The state then follows that majority, instead of waiting for weight that is offline
	// (docs/design/consensus.md).
	Leading *wire.BlockID
}

// FirstValid returns the block to apply: the leading one, else the first valid one, else the first that is
// hare's output and not invalid, else zero.
func (u *Update) FirstValid() wire.BlockID {
	if u.Leading != nil {
		return *u.Leading
	}
	for _, b := range u.Blocks {
		if b.Flags&Valid != 0 {
			return b.ID
		}
	}
	for _, b := range u.Blocks {
		if b.Flags&Hare != 0 && b.Flags&Invalid == 0 {
			return b.ID
		}
	}
	return wire.BlockID{}
}

// Add sets flags of a block and adds the block if it is new.
func (u *Update) Add(id wire.BlockID, flags Flags) {
	for i := range u.Blocks {
		if u.Blocks[i].ID == id {
			u.Blocks[i].Flags |= flags
			return
		}
	}
	u.Blocks = append(u.Blocks, Block{ID: id, Flags: flags})
}

// Missing returns the blocks that may be applied and are not stored.
func (u *Update) Missing() (ids []wire.BlockID) {
	for _, b := range u.Blocks {
		isLeading := u.Leading != nil && *u.Leading == b.ID
		mayBeApplied := isLeading || b.Flags&(Valid|Hare|Local) != 0
		if mayBeApplied && b.Flags&Data == 0 {
			ids = append(ids, b.ID)
		}
	}
	return ids
}
