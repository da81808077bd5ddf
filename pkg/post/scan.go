package post

import "github.com/smeshery/smeshery/pkg/wire"

// ScanChunk is the number of bytes that are scanned at a time: 8 labels. A shorter rest
// is skipped, as in other provers (spec 02 §7.4).
const ScanChunk = 8 * LabelSize

// Hit is a good label.
type Hit struct {
	Nonce uint32
	Index uint64
}

// Scanner finds the good labels for a range of nonces. It must be used by one goroutine
// at a time; Clone returns one for another goroutine.
type Scanner struct {
	start, end uint32
	labels     labelScanner
}

// labelScanner is a way to scan. All find the same hits.
type labelScanner interface {
	scan(labels []byte, base uint64, hits []Hit) []Hit
	clone() labelScanner
}

// scanKeys has the keys of a range of nonces.
type scanKeys struct {
	first  uint32 // group
	groups [][16]byte
	lazy   [][16]byte // by nonce
}

// NewScanner prepares the nonces [first, first+16·len(pows)); pows are the solutions of
// their groups, in order. first must be a multiple of 16. The error is ErrNonceRange.
func NewScanner(challenge wire.Hash32, first uint32, pows []uint64, limit Difficulty) (*Scanner, error) {
	return newScanner(scanKernels(), challenge, first, pows, limit)
}

// newScanner uses the first of the kernels. Without one, it scans in portable Go, as for
// data of fewer than 256·K1 labels, for which kernels are not made.
func newScanner(
	kernels []scanKernel, challenge wire.Hash32, first uint32, pows []uint64, limit Difficulty,
) (*Scanner, error) {
	group := NonceGroup(first)
	wholeGroups := first%NoncesPerGroup == 0 && len(pows) > 0
	beyondLastGroup := uint64(group)+uint64(len(pows)) > MaxNonceGroup+1
	if !wholeGroups || beyondLastGroup {
		return nil, ErrNonceRange
	}
	s := &Scanner{start: first, end: first + uint32(len(pows))*NoncesPerGroup}
	keys := scanKeys{first: group}
	for i, pow := range pows {
		keys.groups = append(keys.groups, GroupKey(challenge, group+uint32(i), pow))
		for j := range uint32(NoncesPerGroup) {
			keys.lazy = append(keys.lazy, LazyKey(challenge, first+uint32(i)*NoncesPerGroup+j, pow))
		}
	}
	if len(kernels) == 0 || limit.Msb() != 0 {
		s.labels = newPlainScan(&keys, limit)
	} else {
		s.labels = newKernelScan(kernels[0], &keys, limit)
	}
	return s, nil
}

// Clone returns a scanner that shares only the keys.
func (s *Scanner) Clone() *Scanner {
	return &Scanner{start: s.start, end: s.end, labels: s.labels.clone()}
}

// Nonces returns the scanner's range of nonces [start, end).
func (s *Scanner) Nonces() (start, end uint32) { return s.start, s.end }

// Scan appends the hits in labels to hits, in the order chunk, group, label,
// nonce. base is the index of the first label.
func (s *Scanner) Scan(labels []byte, base uint64, hits []Hit) []Hit {
	return s.labels.scan(labels, base, hits)
}
