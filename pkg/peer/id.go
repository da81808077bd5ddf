package peer

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/mr-tron/base58"
)

// ID is a peer's id: the bytes of its multihash, not text.
type ID string

// ed25519ID starts the id of an Ed25519 key: identity multihash of the public
// key's protobuf (spec 08 §2.1).
func ed25519ID() []byte { return []byte{0x00, 0x24, 0x08, 0x01, 0x12, 0x20} }

// IDFromKey returns the id of an Ed25519 public key.
func IDFromKey(public [32]byte) ID { return ID(slices.Concat(ed25519ID(), public[:])) }

// ParseID reads the base58 form. The error is ErrPeerID.
func ParseID(text string) (ID, error) {
	raw, ok := decodeBase58(text)
	if !ok || !isMultihash(raw) {
		return "", fmt.Errorf("%w: %.60q", ErrPeerID, text)
	}
	return ID(raw), nil
}

func (id ID) String() string { return base58.Encode([]byte(id)) }

// MarshalText implements encoding.TextMarshaler with base58.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (id *ID) UnmarshalText(text []byte) (err error) {
	*id, err = ParseID(string(text))
	return err
}

// isMultihash reports whether raw has a code, the digest's length and the digest.
func isMultihash(raw []byte) bool {
	_, n := binary.Uvarint(raw)
	if n <= 0 {
		return false
	}
	size, m := binary.Uvarint(raw[n:])
	return m > 0 && size == uint64(len(raw)-n-m)
}

// maxBase58 limits the quadratic time of decoding; ids have at most 52 letters.
const maxBase58 = 256

func decodeBase58(text string) ([]byte, bool) {
	if len(text) > maxBase58 {
		return nil, false
	}
	raw, err := base58.Decode(text)
	return raw, err == nil
}
