package wire

import (
	"bytes"
	"encoding/hex"
	"slices"

	"github.com/zeebo/blake3"
)

// Identifiers and small fixed values (spec 01 §4). All-zero means empty.
type (
	// Hash32 is a blake3 hash.
	Hash32 [32]byte
	// Hash20 is the first 20 bytes of a blake3 hash.
	Hash20 [20]byte
	// NodeID is an identity: its ed25519 public key. Also called smesher ID.
	NodeID [32]byte
	// ATXID identifies an ATX.
	ATXID [32]byte
	// BallotID identifies a ballot.
	BallotID [20]byte
	// ProposalID identifies a proposal.
	ProposalID [20]byte
	// CompactProposalID is the short id that hare4 sends in preround.
	CompactProposalID [4]byte
	// BlockID identifies a block; zero is the empty block.
	BlockID [20]byte
	// TransactionID is the hash of a raw transaction.
	TransactionID [32]byte
	// PoetProofRef identifies a PoET proof.
	PoetProofRef [32]byte
	// Address is an account: 4 zero bytes and 20 bytes of hash (spec 01 §21).
	Address [24]byte
	// Beacon is an epoch's common randomness.
	Beacon [4]byte
	// EdSignature is R then S.
	EdSignature [64]byte
	// VrfSignature is a VRF proof, not its output (spec 01 §18.3).
	VrfSignature [80]byte
)

// Sum returns blake3 over the concatenation of chunks, the only hash in consensus messages.
func Sum(chunks ...[]byte) Hash32 {
	if len(chunks) == 1 {
		return blake3.Sum256(chunks[0])
	}
	size := 0
	for _, chunk := range chunks {
		size += len(chunk)
	}
	if size <= smallInput {
		return blake3.Sum256(slices.Concat(chunks...))
	}
	h := blake3.New()
	for _, chunk := range chunks {
		_, _ = h.Write(chunk)
	}
	var out Hash32
	h.Sum(out[:0])
	return out
}

// smallInput is the size up to which a copy of the input costs less than a hasher, which has 10 kB.
const smallInput = 1024

// Truncate returns the first 20 bytes.
func (h Hash32) Truncate() Hash20 { return Hash20(h[:20]) }

// Pad32 appends 12 zero bytes to a 20-byte id, for hashing and for requests (spec 01
// §3.2).
func Pad32[T ~[20]byte](id T) Hash32 {
	var out Hash32
	b := [20]byte(id)
	copy(out[:], b[:])
	return out
}

// RightAligned32 returns the last 32 bytes of b, padded on the left if b is shorter
// (spec 01 §3.2).
func RightAligned32(b []byte) (out Hash32) {
	if len(b) > len(out) {
		b = b[len(b)-len(out):]
	}
	copy(out[len(out)-len(b):], b)
	return out
}

// LeftAligned32 returns the first 32 bytes of b, padded on the right if b is shorter:
// the conversion to an ATXID, NodeID or PoetProofRef (spec 01 §3.2).
func LeftAligned32(b []byte) (out [32]byte) {
	copy(out[:], b)
	return out
}

// Compare orders identifiers bytewise.
func Compare[T ~[32]byte](a, b T) int {
	x := [32]byte(a)
	y := [32]byte(b)
	return bytes.Compare(x[:], y[:])
}

// Compare20 orders 20-byte identifiers bytewise.
func Compare20[T ~[20]byte](a, b T) int {
	x := [20]byte(a)
	y := [20]byte(b)
	return bytes.Compare(x[:], y[:])
}

// IsZero reports whether an identifier is empty.
func IsZero[T ~[32]byte | ~[24]byte | ~[20]byte | ~[4]byte](id T) bool { return id == *new(T) }

func (h Hash32) String() string             { return hex.EncodeToString(h[:]) }
func (h Hash20) String() string             { return hex.EncodeToString(h[:]) }
func (id NodeID) String() string            { return hex.EncodeToString(id[:]) }
func (id ATXID) String() string             { return hex.EncodeToString(id[:]) }
func (id BallotID) String() string          { return hex.EncodeToString(id[:]) }
func (id ProposalID) String() string        { return hex.EncodeToString(id[:]) }
func (id BlockID) String() string           { return hex.EncodeToString(id[:]) }
func (id TransactionID) String() string     { return hex.EncodeToString(id[:]) }
func (r PoetProofRef) String() string       { return hex.EncodeToString(r[:]) }
func (a Address) String() string            { return hex.EncodeToString(a[:]) }
func (b Beacon) String() string             { return hex.EncodeToString(b[:]) }
func (s EdSignature) String() string        { return hex.EncodeToString(s[:]) }
func (s VrfSignature) String() string       { return hex.EncodeToString(s[:]) }
func (id CompactProposalID) String() string { return hex.EncodeToString(id[:]) }
