package poet

import "math/bits"

// A newcomer is a key that has neither an ATX nor a certificate, so anybody can make any number of them. The places of
// a round are divided into tiers, and each tier that newcomers have filled doubles the work of the next ones. So a
// flood never fills a round, and raises the price for an honest newcomer only to a tiny part of its own cost (spec 10
// §11).
const (
	tiers = 64
	// minTier keeps a PoET with few places usable.
	minTier = 16
)

// Credentials are what a registration has shown beyond what each registration needs.
type Credentials struct {
	// Certified: it has a valid certificate.
	Certified bool
	// ExtraBits is the number of zero bits by which its proof of work exceeds the difficulty.
	ExtraBits uint32
}

// ExtraBitsRequired returns by how many bits the next newcomer's proof of work must exceed the difficulty, if a round
// with maxMembers places has some newcomers already.
func ExtraBitsRequired(newcomers, maxMembers uint64) uint32 {
	return uint32(min(newcomers/max(maxMembers/tiers, minTier), tiers))
}

// PowBits returns the number of leading zero bits that a nonce achieves.
func PowBits(params PowParams, nodeID, challenge []byte, nonce uint64) (count uint32) {
	for _, b := range PowHash(params.Challenge, nodeID, challenge, nonce) {
		count += uint32(bits.LeadingZeros8(b))
		if b != 0 {
			break
		}
	}
	return count
}
