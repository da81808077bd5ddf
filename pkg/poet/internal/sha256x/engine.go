package sha256x

import (
	"crypto/sha256"
	"encoding/binary"
)

// Size is the length of a digest in bytes.
const Size = sha256.Size

// BlockSize is the length of a message block in bytes.
const BlockSize = sha256.BlockSize

// MaxPadding is the maximum number of bytes that Pad adds.
const MaxPadding = BlockSize + 8

// Digest is a SHA-256 value.
type Digest = [Size]byte

// Engine computes hashes; the zero value is the portable one.
type Engine struct {
	native bool
}

// Best returns the fastest engine of this processor.
func Best() Engine { return Engine{native: supported()} }

// Chain replaces digest by its n-fold SHA-256.
func (e Engine) Chain(digest *Digest, n int) {
	if e.native {
		chainNative(digest, n)
		return
	}
	for range n {
		*digest = sha256.Sum256(digest[:])
	}
}

// ChainPair replaces each of two digests by its n-fold SHA-256. The chains are
// independent, so the processor computes them in parallel.
func (e Engine) ChainPair(first, second *Digest, n int) {
	if e.native {
		chainPairNative(first, second, n)
		return
	}
	e.Chain(first, n)
	e.Chain(second, n)
}

// Pad appends the SHA-256 padding to msg, which then is a whole number of
// blocks. It does not allocate if msg has MaxPadding bytes of free capacity.
func Pad(msg []byte) []byte {
	bits := uint64(len(msg)) * 8
	zeros := (BlockSize - (len(msg)+9)%BlockSize) % BlockSize
	msg = append(msg, 0x80)
	var none [BlockSize]byte
	msg = append(msg, none[:zeros]...)
	return binary.BigEndian.AppendUint64(msg, bits)
}

// SumPadded stores the SHA-256 of a message that was padded with Pad; length is the
// message's length in bytes without padding.
func (e Engine) SumPadded(digest *Digest, padded []byte, length int) {
	if e.native {
		blocksNative(digest, &padded[0], len(padded)/BlockSize)
		return
	}
	*digest = sha256.Sum256(padded[:length])
}
