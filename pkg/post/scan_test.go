package post

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

func randomBytes(seed uint64, n int) []byte {
	r := rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16)})
	out := make([]byte, n)
	_, _ = r.Read(out)
	return out
}

// eachKernel runs a test with every kernel of this processor.
func eachKernel(t *testing.T, test func(t *testing.T, kernels []scanKernel)) {
	for _, k := range scanKernels() {
		t.Run(k.name, func(t *testing.T) { test(t, []scanKernel{k}) })
	}
}

// TestScanner_KernelsMatchPlain compares each kernel with the plain scan in hits and their
// order.
func TestScanner_KernelsMatchPlain(t *testing.T) {
	eachKernel(t, func(t *testing.T, kernels []scanKernel) {
		rapid.Check(t, func(t *rapid.T) { compareWithPlain(t, kernels) })
	})
}

func FuzzScanner_KernelsMatchPlain(f *testing.F) {
	f.Add(randomBytes(1, 1<<10)) // rapid skips inputs that are too short
	f.Fuzz(rapid.MakeFuzz(func(t *rapid.T) {
		for _, k := range scanKernels() {
			compareWithPlain(t, []scanKernel{k})
		}
	}))
}

func compareWithPlain(t *rapid.T, kernels []scanKernel) {
	pows := rapid.SliceOfN(rapid.Uint64(), 1, 5).Draw(t, "pows")
	first := NoncesPerGroup * rapid.Uint32Range(0, 250).Draw(t, "first group")
	limit := Difficulty(rapid.Uint64Range(0, lsbMask).Draw(t, "difficulty"))
	data := randomBytes(rapid.Uint64Range(0, 1<<20).Draw(t, "seed"),
		rapid.IntRange(0, 3*stripeLabels*LabelSize).Draw(t, "bytes"))
	base := rapid.Uint64().Draw(t, "base")
	plain, err := newScanner(nil, wire.Hash32{9}, first, pows, limit)
	require.NoError(t, err)
	s, err := newScanner(kernels, wire.Hash32{9}, first, pows, limit)
	require.NoError(t, err)
	require.IsType(t, &kernelScan{}, s.labels)
	before := []Hit{{Nonce: 1, Index: 2}}
	require.Equal(t, plain.Scan(data, base, before), s.Clone().Scan(data, base, before))
}

// TestScanner_ManyZeros has labels of which all bytes are candidates, for every position.
func TestScanner_ManyZeros(t *testing.T) {
	key := GroupKey(wire.Hash32{}, 0, 0)
	var label [LabelSize]byte
	decrypt(key, &label)
	eachKernel(t, func(t *testing.T, kernels []scanKernel) {
		data := make([]byte, stripeLabels*LabelSize)
		for i := range stripeLabels {
			copy(data[i*LabelSize:], label[:])
		}
		s, err := newScanner(kernels, wire.Hash32{}, 0, make([]uint64, 1), lsbMask)
		require.NoError(t, err)
		hits := s.Scan(data, 0, nil)
		require.Len(t, hits, stripeLabels*NoncesPerGroup)
		for i, hit := range hits {
			require.Equal(t, Hit{Nonce: uint32(i % NoncesPerGroup), Index: uint64(i / NoncesPerGroup)}, hit)
		}
	})
}

func decrypt(key [16]byte, label *[LabelSize]byte) { newAES(key).Decrypt(label[:], label[:]) }

func TestScanner_Bounds(t *testing.T) {
	for _, c := range []struct {
		first  uint32
		groups int
	}{{1, 1}, {0, 0}, {0, 257}, {4096, 1}, {4080, 2}} {
		_, err := NewScanner(wire.Hash32{}, c.first, make([]uint64, c.groups), 1)
		require.ErrorIs(t, err, ErrNonceRange)
	}
	s, err := NewScanner(wire.Hash32{}, 4080, make([]uint64, 1), 1)
	require.NoError(t, err)
	start, end := s.Nonces()
	require.Equal(t, [2]uint32{4080, 4096}, [2]uint32{start, end})
}

// BenchmarkScan scans data that is larger than caches, with every kernel. GiB/s is the speed
// of the fastest batch, which other programs on the machine hardly affect.
func BenchmarkScan(b *testing.B) {
	data := randomBytes(1, 64<<20)
	for _, k := range append(scanKernels(), scanKernel{name: "plain"}) {
		for _, nonces := range []int{16, 64, 128, 288} {
			b.Run(fmt.Sprintf("%s/nonces=%d", k.name, nonces), func(b *testing.B) { benchmarkScan(b, k, nonces, data) })
		}
	}
}

func benchmarkScan(b *testing.B, k scanKernel, nonces int, data []byte) {
	kernels := []scanKernel{k}
	if k.zeros == nil {
		kernels = nil
	}
	// 4 mainnet units
	s, err := newScanner(kernels, wire.Hash32{}, 0, make([]uint64, nonces/NoncesPerGroup), 27917287424)
	require.NoError(b, err)
	var hits []Hit
	fastest := time.Hour
	b.SetBytes(ScanBatch)
	b.ReportAllocs()
	for at := 0; b.Loop(); at = (at + ScanBatch) % len(data) {
		began := time.Now()
		hits = s.Scan(data[at:at+ScanBatch], 0, hits[:0])
		fastest = min(fastest, time.Since(began))
	}
	b.ReportMetric(ScanBatch/fastest.Seconds()/(1<<30), "GiB/s")
}
