package vrf

import (
	"encoding/binary"

	"github.com/oasisprotocol/curve25519-voi/curve"

	"github.com/smeshery/smeshery/pkg/wire"
)

// outputSize is the number of bytes at the start of a proof that its prover cannot choose, if it is canonical.
const outputSize = 32

// IsCanonical reports whether a proof starts with a point of the prime-order group, as those of Prove do. Of the eight
// Variants that Verify accepts for a message, only one does (spec 10 §2). It does not verify the proof.
func IsCanonical(proof wire.VrfSignature) bool {
	var gamma curve.EdwardsPoint
	if _, err := gamma.SetCompressedY((*curve.CompressedEdwardsY)(proof[:outputSize])); err != nil {
		return false
	}
	return gamma.IsTorsionFree()
}

// Ticket returns what stands for a proof in Compare and LSB under the strict rules (spec 10 §2). It depends only on
// the bytes that the prover cannot choose. It is the smallest of one hash for each seat, so that an identity gains
// nothing by splitting itself.
func Ticket(proof wire.VrfSignature, seats uint16) (smallest wire.VrfSignature) {
	for seat := range max(seats, 1) {
		var ticket wire.VrfSignature
		hash := wire.Sum(proof[:outputSize], binary.LittleEndian.AppendUint16(nil, seat))
		copy(ticket[:], hash[:])
		if seat == 0 || Compare(ticket, smallest) < 0 {
			smallest = ticket
		}
	}
	return smallest
}
