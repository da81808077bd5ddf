package vrf

import (
	"crypto/sha512"
	"slices"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/oasisprotocol/curve25519-voi/primitives/h2c"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Drawer computes only the part of a proof that decides eligibilities, which is less than half of the work. It is for
// searches through millions of messages.
type Drawer struct {
	id     wire.NodeID
	secret scalar.Scalar
}

// NewDrawer returns the Drawer of the key with the given seed.
func NewDrawer(seed [32]byte) *Drawer {
	d := &Drawer{id: wire.NodeID(ed25519.NewKeyFromSeed(seed[:])[32:])}
	expanded := sha512.Sum512(seed[:])
	expanded[0] &= 248
	expanded[31] = expanded[31]&127 | 64
	_, _ = d.secret.SetBits(expanded[:32]) // it fails only for another length
	return d
}

// Draw returns the first 32 bytes of what Prove returns. The other bytes are zero.
func (d *Drawer) Draw(message []byte) (head wire.VrfSignature) {
	// It fails only if the DST is too long.
	point, _ := h2c.Edwards25519_XMD_SHA512_ELL2_NU([]byte(hashDST), slices.Concat(d.id[:], message))
	var gamma curve.CompressedEdwardsY
	copy(head[:], gamma.SetEdwardsPoint(point.Mul(point, &d.secret))[:])
	return head
}
