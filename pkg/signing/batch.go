package signing

import (
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Batch verifies many signatures faster than one by one. An invalid signature causes a
// second pass over the batch, one signature at a time; so use batches of a few hundred,
// and one per core.
//
// The random weights of the batch equation are derived from a hash of the whole batch:
// the result is deterministic, and an attacker cannot choose signatures for known
// weights.
type Batch struct {
	verifier Verifier
	entries  *ed25519.BatchVerifier
	digest   *blake3.Hasher
	scratch  []byte
	n        int
}

// NewBatch returns an empty batch with room for n signatures.
func (v Verifier) NewBatch(n int) *Batch {
	return &Batch{
		verifier: v,
		// it only speeds up invalid batches
		entries: ed25519.NewBatchVerifierWithCapacity(n).ForceNoPublicKeyExpansion(),
		digest:  blake3.New(),
		scratch: make([]byte, 0, inlineBody),
	}
}

// Len returns the number of signatures added.
func (b *Batch) Len() int { return b.n }

// Add appends a signature over body under domain.
func (b *Batch) Add(domain Domain, key wire.NodeID, body []byte, sig wire.EdSignature) {
	b.scratch = b.verifier.message(b.scratch[:0], domain, body)
	b.AddRaw(key, b.scratch, sig)
}

// AddTransaction appends a signature over the network prefix and a transaction.
func (b *Batch) AddTransaction(key [32]byte, tx []byte, sig wire.EdSignature) {
	b.scratch = append(append(b.scratch[:0], b.verifier.prefix...), tx...)
	b.AddRaw(key, b.scratch, sig)
}

// AddRaw appends a signature over a whole message, which is not kept.
func (b *Batch) AddRaw(key [32]byte, message []byte, sig wire.EdSignature) {
	hash := wire.Sum(message)
	_, _ = b.digest.Write(key[:])
	_, _ = b.digest.Write(hash[:])
	_, _ = b.digest.Write(sig[:])
	b.entries.AddWithOptions(key[:], message, sig[:], &ed25519.Options{Verify: rule()})
	b.n++
}

// Verify reports for each signature whether it is valid, in the order in which they
// were added. The results are the same as with Verifier.Verify.
func (b *Batch) Verify() []bool {
	if b.n == 0 {
		return nil
	}
	_, valid := b.entries.Verify(b.digest.Digest())
	return valid
}

// Reset empties the batch for another use.
func (b *Batch) Reset() {
	b.entries.Reset().ForceNoPublicKeyExpansion()
	b.digest.Reset()
	b.n = 0
}
