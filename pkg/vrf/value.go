package vrf

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Functions that derive random values from a proof (spec 01 §18.6).

// LSB returns bit 0 of byte 0: the weak coin.
func LSB(p wire.VrfSignature) uint8 { return p[0] & 1 }

// Prefix64 returns bytes 0–7, little-endian: for hare eligibility and the layer of a
// ballot slot.
func Prefix64(p wire.VrfSignature) uint64 { return binary.LittleEndian.Uint64(p[:]) }

// EligibleLayer returns the layer of epoch in which the slot of proof p may be used.
func EligibleLayer(p wire.VrfSignature, epoch wire.EpochID, layersPerEpoch uint32) wire.LayerID {
	return epoch.FirstLayer(layersPerEpoch) + wire.LayerID(Prefix64(p)%uint64(layersPerEpoch))
}

// Compare orders proofs as 640-bit little-endian integers.
func Compare(a, b wire.VrfSignature) int {
	for i := len(a) - 8; i >= 0; i -= 8 {
		x := binary.LittleEndian.Uint64(a[i:])
		y := binary.LittleEndian.Uint64(b[i:])
		if x != y {
			if x < y {
				return -1
			}
			return 1
		}
	}
	return 0
}
