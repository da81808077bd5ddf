package post

import (
	"bytes"
	"encoding/binary"
	"math/bits"

	"github.com/smeshery/smeshery/pkg/wire"
)

// VRFDifficulty returns the exclusive limit for the label of a VRF nonce, big endian,
// for data of numLabels labels: on average 8 labels are below it (spec 02 §2.3). It
// fails with RuleVRFNumLabels for 8 or fewer labels. The network treats numLabels as a
// signed number and drops the sign (spec 04 §12.3).
func VRFDifficulty(numLabels uint64) ([32]byte, error) {
	var out [32]byte
	if numLabels>>63 == 1 {
		numLabels = -numLabels
	}
	if numLabels <= 8 {
		return out, violation(RuleVRFNumLabels, "%d", numLabels)
	}
	var words [4]uint64 // of 2^256 / numLabels, most significant first
	rem := uint64(1)
	for i := range words {
		words[i], rem = bits.Div64(rem, 0, numLabels)
	}
	for i := range words {
		w := words[i] << 3
		if i < 3 {
			w |= words[i+1] >> 61
		}
		binary.BigEndian.PutUint64(out[8*i:], w)
	}
	return out, nil
}

// NonceSearch finds the smallest label below a difficulty, and the first of equal ones
// (spec 02 §2.3). A nil search ignores labels.
type NonceSearch struct {
	Limit [32]byte // difficulty, then the label found
	Nonce uint64
	Found bool
}

// Offer passes a label to the search.
func (s *NonceSearch) Offer(index uint64, label *FullLabel) {
	if s == nil || bytes.Compare(label[:], s.Limit[:]) >= 0 {
		return
	}
	s.Limit = *label
	s.Nonce = index
	s.Found = true
}

// Merge adds the result of a search in other labels with the same difficulty.
func (s *NonceSearch) Merge(other *NonceSearch) {
	if !other.Found {
		return
	}
	order := bytes.Compare(other.Limit[:], s.Limit[:])
	winsTie := order == 0 && s.Found && other.Nonce < s.Nonce
	if order < 0 || winsTie {
		*s = *other
	}
}

// NonceClaim is a VRF nonce with a description of its data.
type NonceClaim struct {
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	NumUnits      uint32
	LabelsPerUnit uint64
	Nonce         uint64 // may lie past the data
}

// Difficulty returns VRFDifficulty for the claimed size, a 64-bit product that wraps (spec 04 §12.3).
func (c *NonceClaim) Difficulty() ([32]byte, error) {
	return VRFDifficulty(uint64(c.NumUnits) * c.LabelsPerUnit)
}

// CheckNonce verifies that the label of a VRF nonce is below the difficulty (spec 02
// §9.5). The error is a *RuleError. It computes one label.
func (l *Labeler) CheckNonce(c *NonceClaim) error { return l.CheckNonces([]NonceClaim{*c})[0] }

// CheckNonces returns the result of CheckNonce for each claim. Their labels share the lanes of the vector kernel, which
// makes each several times cheaper.
func (l *Labeler) CheckNonces(claims []NonceClaim) []error {
	places := make([]Place, len(claims))
	for i, c := range claims {
		places[i] = Place{Commitment: Commitment(c.NodeID, c.CommitmentATX), Index: c.Nonce}
	}
	labels := make([]FullLabel, len(claims))
	l.Fill(places, labels)
	errs := make([]error, len(claims))
	for i := range claims {
		errs[i] = claims[i].check(&labels[i])
	}
	return errs
}

func (c *NonceClaim) check(label *FullLabel) error {
	limit, err := c.Difficulty()
	if err != nil {
		return err
	}
	if bytes.Compare(label[:], limit[:]) >= 0 {
		return violation(RuleVRFNonce, "label %d is %x, difficulty %x", c.Nonce, *label, limit)
	}
	return nil
}
