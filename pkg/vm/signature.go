package vm

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Signature is one signature to verify. A transaction is valid if all its signatures
// are.
type Signature struct {
	Key wire.NodeID
	// Body is the signed message without the genesis id. It shares memory with the raw bytes.
	Body      []byte
	Signature wire.EdSignature
}

// Verify reports whether the signatures of a parsed transaction are valid (spec 07 §6.2).
func (m *Machine) Verify(tx *Transaction) bool {
	var room [MaxKeys]Signature
	items, ok := tx.Signatures(room[:0])
	for i := 0; ok && i < len(items); i++ {
		ok = m.verifier.VerifyTransaction(items[i].Key, items[i].Body, items[i].Signature)
	}
	return ok
}

// Signatures appends the signatures of a parsed transaction, for verifying them in a
// batch. It returns false if the transaction is certainly invalid.
func (tx *Transaction) Signatures(dst []Signature) ([]Signature, bool) {
	part := tx.raw[tx.bodyEnd:]
	switch tx.signer.template {
	case Wallet:
		return tx.walletSignature(dst, part)
	case Multisig, Vesting:
		return tx.multisigSignatures(dst, part)
	default:
		return dst, false // a vault has no signatures
	}
}

func (tx *Transaction) walletSignature(dst []Signature, part []byte) ([]Signature, bool) {
	if len(part) < len(wire.EdSignature{}) {
		return dst, false
	}
	signature := wire.EdSignature(part[:len(wire.EdSignature{})])
	return append(dst, Signature{
		Key:       tx.signer.wallet.PublicKey,
		Body:      tx.signedBody(len(signature)),
		Signature: signature,
	}), true
}

// keyedSignature is one part of a multisig's signature.
type keyedSignature struct {
	key       uint8
	signature wire.EdSignature
}

// Serialize implements codec.Serializer (spec 07 §2.3).
func (s *keyedSignature) Serialize(c *codec.Coder) {
	c.Compact8(&s.key)
	c.Fixed(s.signature[:])
}

func (tx *Transaction) multisigSignatures(dst []Signature, part []byte) ([]Signature, bool) {
	args := &tx.signer.multisig
	start := len(dst)
	size := 0
	last := -1
	for range args.Required {
		var s keyedSignature
		n, err := codec.DecodePrefix(part[size:], &s)
		badKeyIndex := int(s.key) <= last || int(s.key) >= len(args.Keys)
		if err != nil || badKeyIndex {
			return dst[:start], false
		}
		size += n
		last = int(s.key)
		dst = append(dst, Signature{Key: args.Keys[s.key], Signature: s.signature})
	}
	for i := range dst[start:] {
		dst[start+i].Body = tx.signedBody(size)
	}
	return dst, len(dst) > start
}

// signedBody returns the raw bytes without the last signatureSize bytes. So trailing
// bytes after the signature make it invalid.
func (tx *Transaction) signedBody(signatureSize int) []byte {
	return tx.raw[:len(tx.raw)-signatureSize]
}
