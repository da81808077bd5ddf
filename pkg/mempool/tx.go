package mempool

import (
	"bytes"
	"cmp"

	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Limits of spec 07 §13.1.
const (
	// MaxNonces is the maximum number of transactions in the list of an account.
	MaxNonces = 100
	// MaxPerNonce is the maximum number of candidates for one nonce.
	MaxPerNonce = 100
)

// Tx is a transaction with its header.
type Tx struct {
	ID     wire.TransactionID
	Header wire.TxHeader
	// Received is the time of reception, in nanoseconds since 1970.
	Received int64
	// Local reports whether a client of this node has submitted it.
	Local bool
}

// Spending returns the maximum cost of the transaction in smidge, modulo 2^64.
func (t *Tx) Spending() uint64 { return vm.Spending(&t.Header) }

// Better reports whether a is preferred to b, which must have the same principal and
// nonce. With a seed, the result is the same in every node; without one, the earlier
// transaction wins (spec 07 §13.3).
func Better(a, b *Tx, seed []byte) bool {
	if c := cmp.Compare(a.Header.Fee(), b.Header.Fee()); c != 0 {
		return c > 0
	}
	if len(seed) == 0 {
		return a.Received < b.Received
	}
	x := SeededHash(seed, a.ID)
	y := SeededHash(seed, b.ID)
	return bytes.Compare(x[:], y[:]) < 0
}

// SeededHash returns the tie breaker for transactions of a block.
func SeededHash(seed []byte, id wire.TransactionID) wire.Hash32 { return wire.Sum(seed, id[:]) }
