package ripemd256

import (
	"encoding/binary"
	"math/bits"
)

const (
	// Size is the length of a digest in bytes.
	Size = 32
	// BlockSize is the length of a message block in bytes.
	BlockSize = 64
)

// State is the chaining value after some whole blocks; start from Initial.
type State [8]uint32

// Initial returns the chaining value before the first block.
func Initial() State {
	return State{
		0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476,
		0x76543210, 0xfedcba98, 0x89abcdef, 0x01234567,
	}
}

// Finish returns the hash of a message of which the first done bytes, whole blocks,
// were hashed into state; rest is the remainder.
func Finish(state State, done uint64, rest []byte) (digest [Size]byte) {
	length := (done + uint64(len(rest))) * 8
	for len(rest) >= BlockSize {
		state.Block((*[BlockSize]byte)(rest))
		rest = rest[BlockSize:]
	}
	var last [BlockSize]byte
	n := copy(last[:], rest)
	last[n] = 0x80
	if n >= BlockSize-8 {
		state.Block(&last)
		last = [BlockSize]byte{}
	}
	binary.LittleEndian.PutUint64(last[BlockSize-8:], length)
	state.Block(&last)
	for i, word := range state {
		binary.LittleEndian.PutUint32(digest[4*i:], word)
	}
	return digest
}

// Block hashes one message block into the state.
func (s *State) Block(block *[BlockSize]byte) {
	var x [16]uint32
	for i := range x {
		x[i] = binary.LittleEndian.Uint32(block[4*i:])
	}
	// The words of both lines are variables, and each round has its own loop, so that they stay in registers.
	a, b, c, d, e, f, g, h := s[0], s[1], s[2], s[3], s[4], s[5], s[6], s[7]
	for j := 0; j < 16; j++ {
		a, d, c, b = d, c, b, bits.RotateLeft32(a+(b^c^d)+x[leftWord[j]&15]+leftAdd[0], int(leftTurn[j]))
		e, h, g, f = h, g, f, bits.RotateLeft32(e+(f&h|g&^h)+x[rightWord[j]&15]+rightAdd[0], int(rightTurn[j]))
	}
	a, e = e, a
	for j := 16; j < 32; j++ {
		a, d, c, b = d, c, b, bits.RotateLeft32(a+(b&c|^b&d)+x[leftWord[j]&15]+leftAdd[1], int(leftTurn[j]))
		e, h, g, f = h, g, f, bits.RotateLeft32(e+((f|^g)^h)+x[rightWord[j]&15]+rightAdd[1], int(rightTurn[j]))
	}
	b, f = f, b
	for j := 32; j < 48; j++ {
		a, d, c, b = d, c, b, bits.RotateLeft32(a+((b|^c)^d)+x[leftWord[j]&15]+leftAdd[2], int(leftTurn[j]))
		e, h, g, f = h, g, f, bits.RotateLeft32(e+(f&g|^f&h)+x[rightWord[j]&15]+rightAdd[2], int(rightTurn[j]))
	}
	c, g = g, c
	for j := 48; j < 64; j++ {
		a, d, c, b = d, c, b, bits.RotateLeft32(a+(b&d|c&^d)+x[leftWord[j]&15]+leftAdd[3], int(leftTurn[j]))
		e, h, g, f = h, g, f, bits.RotateLeft32(e+(f^g^h)+x[rightWord[j]&15]+rightAdd[3], int(rightTurn[j]))
	}
	d, h = h, d
	for i, word := range [...]uint32{a, b, c, d, e, f, g, h} {
		s[i] += word
	}
}
