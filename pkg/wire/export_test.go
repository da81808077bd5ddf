package wire

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
)

// RightAligned20 is like RightAligned32, for 20 bytes.
func RightAligned20(b []byte) (out Hash20) {
	if len(b) > len(out) {
		b = b[len(b)-len(out):]
	}
	copy(out[len(out)-len(b):], b)
	return out
}

// HashSorted20 hashes a sorted copy of the ids like HashPresorted20 (spec 01 §3.4).
func HashSorted20[T ~[20]byte](ids []T, extra []byte) Hash32 {
	sorted := slices.Clone(ids)
	slices.SortFunc(sorted, Compare20[T])
	return HashPresorted20(sorted, extra)
}

// Transaction is a raw transaction with the header it parsed to.
type Transaction struct {
	RawTx
	TxHeader *TxHeader
}

// Serialize implements codec.Serializer (spec 01 §14.1).
func (t *Transaction) Serialize(c *codec.Coder) {
	t.RawTx.Serialize(c)
	codec.Option(c, &t.TxHeader)
}
