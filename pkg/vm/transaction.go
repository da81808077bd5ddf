package vm

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxTransaction is the largest raw transaction in bytes (spec 07 §2).
const MaxTransaction = 1024

// Transaction is a parsed transaction. It may be reused for another Parse.
type Transaction struct {
	// Header is stored with the transaction.
	Header wire.TxHeader
	// SelfSpawn: the principal spawns itself.
	SelfSpawn bool
	// Base, Fixed and Intrinsic gas make up Header.MaxGas (spec 07 §5.3).
	Base, Fixed, Intrinsic uint64

	raw      []byte
	bodyEnd  int // where the signature part starts
	signer   contract
	spawned  contract
	spend    SpendArgs
	drain    DrainArgs
	template Template // of the called method
	payload  bool     // nonce and gas price are present
}

// Raw returns the bytes that were parsed.
func (tx *Transaction) Raw() []byte { return tx.raw }

// head is the part of a transaction that can be read without the state.
type head struct {
	version   uint8
	principal wire.Address
	method    uint8
}

// Serialize implements codec.Serializer: rows 1 to 3 of spec 07 §2.1.
func (h *head) Serialize(c *codec.Coder) {
	c.Compact8(&h.version)
	c.Fixed(h.principal[:])
	c.Compact8(&h.method)
}

// body encodes the rest of a transaction: rows 5 to 7 of spec 07 §2.1. Templates and
// method must be set before.
type body Transaction

// Serialize implements codec.Serializer: rows 5 to 7 of spec 07 §2.1.
func (b *body) Serialize(c *codec.Coder) {
	if b.payload {
		c.Compact64(&b.Header.Nonce)
		c.Compact64(&b.Header.GasPrice)
	}
	switch b.Header.Method {
	case MethodSpawn:
		b.spawned.Serialize(c)
	case MethodSpend:
		b.spend.Serialize(c)
	case MethodDrain:
		b.drain.Serialize(c)
	}
}
