package wire

import (
	"encoding/hex"
	"errors"
	"fmt"
)

// Identifiers are lower-case hex in the JSON of this project: events, exported records,
// reports. JSON documents of the protocol have the forms of spec 01 §3.6.

// ErrText means that a text is not a valid form of the expected value.
var ErrText = errors.New("not the text form")

func unhex(dst, text []byte) error {
	if len(text) != hex.EncodedLen(len(dst)) {
		return fmt.Errorf("%w: got %d digits, expected %d", ErrText, len(text), hex.EncodedLen(len(dst)))
	}
	if _, err := hex.Decode(dst, text); err != nil {
		return fmt.Errorf("%w: %w", ErrText, err)
	}
	return nil
}

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id NodeID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *NodeID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id ATXID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *ATXID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id BallotID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *BallotID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id ProposalID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *ProposalID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id BlockID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *BlockID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (id TransactionID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, id[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (id *TransactionID) UnmarshalText(text []byte) error { return unhex(id[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (h Hash32) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (h *Hash32) UnmarshalText(text []byte) error { return unhex(h[:], text) }

// MarshalText implements encoding.TextMarshaler with lower-case hex.
func (b Beacon) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The length must be exact.
func (b *Beacon) UnmarshalText(text []byte) error { return unhex(b[:], text) }
