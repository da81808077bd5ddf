package vrf

import (
	"crypto/sha512"
	"iter"
	"slices"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
	"github.com/oasisprotocol/curve25519-voi/primitives/h2c"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Drawer computes only the part of a proof that decides eligibilities, which is less than half of the work. It is for
// lotteries that most keys or messages lose.
type Drawer struct {
	id     wire.NodeID
	secret scalar.Scalar
}

// NewDrawer returns the Drawer of the key with the given seed.
func NewDrawer(seed [32]byte) *Drawer {
	return DrawerOf(wire.NodeID(ed25519.NewKeyFromSeed(seed[:])[32:]), seed)
}

// DrawerOf is NewDrawer for a caller that has the public key of the seed. It costs next to nothing.
func DrawerOf(id wire.NodeID, seed [32]byte) *Drawer {
	d := &Drawer{id: id}
	expanded := sha512.Sum512(seed[:])
	expanded[0] &= 248
	expanded[31] = expanded[31]&127 | 64
	_, _ = d.secret.SetBits(expanded[:32]) // it fails only for another length
	return d
}

// Draw returns the first 32 bytes of what Prove returns. The other bytes are zero.
func (d *Drawer) Draw(message []byte) wire.VrfSignature {
	h := d.point(message)
	return headOf(h.Mul(h, &d.secret))
}

// Variants yields the first 32 bytes of the eight kinds of proofs that are valid for a message, with their numbers.
// The first comes from Draw, and takes most of the time. The others differ from it by a point of small order, which
// verification does not reject (spec 01 §18.4).
func (d *Drawer) Variants(message []byte) iter.Seq2[int, wire.VrfSignature] {
	return func(yield func(int, wire.VrfSignature) bool) {
		var gamma curve.EdwardsPoint
		h := d.point(message)
		h.Mul(h, &d.secret)
		for variant, torsion := range curve.EIGHT_TORSION {
			if !yield(variant, headOf(gamma.Add(h, torsion))) {
				return
			}
		}
	}
}

// Prove returns a valid proof that starts like one of the Variants. It is for generated networks: a node must use the
// function Prove.
func (d *Drawer) Prove(message []byte, variant int) wire.VrfSignature {
	var gamma, u, v curve.EdwardsPoint
	var k, c, secret scalar.Scalar
	h := d.point(message)
	proof := headOf(gamma.Add(gamma.Mul(h, &d.secret), curve.EIGHT_TORSION[variant]))
	_ = d.secret.ToBytes(proof[48:]) // the length is right
	nonce := sha512.Sum512(proof[:])
	_, _ = k.SetBytesModOrderWide(nonce[:])
	u.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, &k)
	v.Mul(h, &k)
	for {
		// The verifier multiplies the point of small order by the challenge. A multiple of eight cancels it.
		sum := challenge(&d.id, h, (*curve.CompressedEdwardsY)(proof[:32]), &u, &v)
		if variant == 0 || sum[0]%8 == 0 {
			var wide [scalar.ScalarSize]byte
			copy(wide[:], sum[:])
			copy(proof[32:], sum[:])
			_, _ = c.SetBits(wide[:])
			_ = k.Add(&k, c.Mul(&c, secret.Reduce(&d.secret))).ToBytes(proof[48:])
			return proof
		}
		k.Add(&k, scalar.One())
		u.Add(&u, curve.ED25519_BASEPOINT_POINT)
		v.Add(&v, h)
	}
}

func (d *Drawer) point(message []byte) *curve.EdwardsPoint {
	// It fails only if the DST is too long.
	point, _ := h2c.Edwards25519_XMD_SHA512_ELL2_NU([]byte(hashDST), slices.Concat(d.id[:], message))
	return point
}

func headOf(gamma *curve.EdwardsPoint) (head wire.VrfSignature) {
	(*curve.CompressedEdwardsY)(head[:32]).SetEdwardsPoint(gamma)
	return head
}
