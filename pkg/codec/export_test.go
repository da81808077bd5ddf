package codec

import "encoding/binary"

// U16 codes a fixed-width little-endian integer.
func (c *Coder) U16(v *uint16) {
	var b [2]byte
	binary.LittleEndian.PutUint16(b[:], *v)
	c.Fixed(b[:])
	if c.reading && c.err == nil {
		*v = binary.LittleEndian.Uint16(b[:])
	}
}

// U32 codes a fixed-width little-endian integer.
func (c *Coder) U32(v *uint32) {
	var b [4]byte
	binary.LittleEndian.PutUint32(b[:], *v)
	c.Fixed(b[:])
	if c.reading && c.err == nil {
		*v = binary.LittleEndian.Uint32(b[:])
	}
}

// U64 codes a fixed-width little-endian integer.
func (c *Coder) U64(v *uint64) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], *v)
	c.Fixed(b[:])
	if c.reading && c.err == nil {
		*v = binary.LittleEndian.Uint64(b[:])
	}
}
