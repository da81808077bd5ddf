package post

import (
	"cmp"
	"slices"
)

// scanKernel has the two steps of a scan for one nonce group, in a processor's AES
// instructions. It is for difficulties whose highest byte is 0: a label may be good for a
// nonce only if the nonce's byte of the encrypted label is 0. A place is the position of such
// a byte: 16·label + nonce mod 16.
type scanKernel struct {
	name string
	// zeros encrypts count labels, a multiple of kernelLabels, under an expanded key,
	// writes the places of all zero bytes to found and returns their number. found must have
	// room for 16·count+1.
	zeros func(labels *byte, count uint64, key *byte, found *uint16) uint64
	// lazy keeps the places whose label, encrypted under the expanded key of their nonce, is
	// below limit, and returns their number. Compared are the low 56 of 64 bits; limit has
	// them as its high ones.
	lazy func(labels, keys *byte, found *uint16, count, limit uint64) uint64
}

const (
	kernelLabels = 32
	// stripeLabels is the number of labels that are scanned for one group after the other:
	// they stay in the processor's first cache, with the keys of a group.
	stripeLabels = 1024
)

// kernelScan scans with a kernel.
type kernelScan struct {
	kernel scanKernel
	first  uint32 // group
	limit  uint64 // see scanKernel
	groups []byte // expanded keys
	lazy   []byte // expanded keys, by nonce
	found  []uint16
	rest   [kernelLabels * LabelSize]byte
}

func newKernelScan(kernel scanKernel, keys *scanKeys, limit Difficulty) *kernelScan {
	return &kernelScan{
		kernel: kernel, first: keys.first, limit: limit.Lsb() << 8,
		groups: expandKeys(keys.groups), lazy: expandKeys(keys.lazy), found: newFound(),
	}
}

func newFound() []uint16 { return make([]uint16, stripeLabels*NoncesPerGroup+1) }

func (k *kernelScan) clone() labelScanner {
	c := *k
	c.found = newFound()
	return &c
}

func (k *kernelScan) scan(labels []byte, base uint64, hits []Hit) []Hit {
	old := len(hits)
	labels = labels[:len(labels)/ScanChunk*ScanChunk]
	whole := len(labels) / len(k.rest) * len(k.rest)
	for at := 0; at < whole; at += stripeLabels * LabelSize {
		stripe := labels[at:min(at+stripeLabels*LabelSize, whole)]
		hits = k.scanStripe(stripe, base+uint64(at/LabelSize), hits)
	}
	if whole < len(labels) {
		hits = k.scanRest(labels[whole:], base+uint64(whole/LabelSize), hits)
	}
	slices.SortFunc(hits[old:], func(a, b Hit) int {
		return cmp.Or(
			cmp.Compare((a.Index-base)/8, (b.Index-base)/8), cmp.Compare(NonceGroup(a.Nonce), NonceGroup(b.Nonce)),
			cmp.Compare(a.Index-base, b.Index-base), cmp.Compare(a.Nonce, b.Nonce),
		)
	})
	return hits
}

// scanStripe scans at most stripeLabels, in any order.
func (k *kernelScan) scanStripe(labels []byte, base uint64, hits []Hit) []Hit {
	for g := range len(k.groups) / keySize {
		n := k.kernel.zeros(&labels[0], uint64(len(labels)/LabelSize), &k.groups[g*keySize], &k.found[0])
		n = k.kernel.lazy(&labels[0], &k.lazy[g*NoncesPerGroup*keySize], &k.found[0], n, k.limit)
		for _, place := range k.found[:n] {
			hits = append(hits, Hit{
				Nonce: (k.first+uint32(g))*NoncesPerGroup + uint32(place%NoncesPerGroup),
				Index: base + uint64(place/LabelSize),
			})
		}
	}
	return hits
}

// scanRest scans fewer labels than kernels do: it appends any others, and drops their hits.
func (k *kernelScan) scanRest(labels []byte, base uint64, hits []Hit) []Hit {
	old := len(hits)
	copy(k.rest[:], labels)
	hits = k.scanStripe(k.rest[:], base, hits)
	found := slices.DeleteFunc(hits[old:], func(h Hit) bool { return h.Index-base >= uint64(len(labels)/LabelSize) })
	return hits[:old+len(found)]
}
