package post

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// labelers returns a labeler for each kernel that this processor can run.
func labelers(t require.TestingT, n uint64) (all []*Labeler) {
	for _, k := range labelKernels() {
		l, err := NewLabeler(Scrypt{N: n, R: 1, P: 1})
		require.NoError(t, err)
		l.kernel = k
		all = append(all, l)
	}
	return all
}

func TestLabeler_KernelsMatchDeriveKey(t *testing.T) { rapid.Check(t, compareWithDeriveKey) }

func FuzzLabeler_KernelsMatchDeriveKey(f *testing.F) {
	f.Add(randomBytes(1, 1<<10))
	f.Fuzz(rapid.MakeFuzz(compareWithDeriveKey))
}

// compareWithDeriveKey compares every kernel with the plain construction: any number of labels,
// any commitments and indices.
func compareWithDeriveKey(t *rapid.T) {
	all := labelers(t, 1<<rapid.IntRange(1, 12).Draw(t, "log N"))
	for range 2 { // scratch is used again
		places := make([]Place, rapid.IntRange(0, 17).Draw(t, "labels"))
		want := make([]FullLabel, len(places))
		for i := range places {
			index := rapid.Uint64().Draw(t, "index")
			places[i] = Place{Commitment: [32]byte(randomBytes(index+uint64(i), 32)), Index: index}
			password := labelPassword(places[i])
			require.NoError(t, DeriveKey(password[:], nil, all[0].cost, want[i][:]))
		}
		for _, l := range all {
			got := make([]FullLabel, len(places))
			l.SetLanes(rapid.SampledFrom([]int{8, 4, 3}).Draw(t, "lanes"))
			l.Fill(places, got)
			require.Equal(t, want, got, l.kernel.name)
		}
	}
}

func TestDeriveKey_OtherCosts(t *testing.T) {
	cost := Scrypt{N: 16, R: 2, P: 2}
	l, err := NewLabeler(cost)
	require.NoError(t, err)
	at := Place{Index: 9}
	password := labelPassword(at)
	var want FullLabel
	require.NoError(t, DeriveKey(password[:], nil, cost, want[:]))
	require.Equal(t, want, l.Label(at))
	for _, bad := range []Scrypt{
		{}, {N: 1, R: 1, P: 1}, {N: 3, R: 1, P: 1}, {N: 2, R: 0, P: 1}, {N: 1 << 40, R: 1, P: 1},
	} {
		_, err := NewLabeler(bad)
		require.ErrorIs(t, err, ErrScryptParams)
	}
}

func benchmarkLabels(b *testing.B, n uint64, lanes int) {
	for _, l := range labelers(b, n) {
		b.Run(l.kernel.name, func(b *testing.B) { benchmarkLabeler(b, l, lanes) })
	}
}

func benchmarkLabeler(b *testing.B, l *Labeler, lanes int) {
	places, out := make([]Place, lanes), make([]FullLabel, lanes)
	b.ReportAllocs()
	for b.Loop() {
		for i := range places {
			places[i].Index++
		}
		l.Fill(places, out)
	}
	b.ReportMetric(float64(lanes*b.N)/b.Elapsed().Seconds(), "labels/s")
}

func BenchmarkLabelMainnet(b *testing.B)       { benchmarkLabels(b, 8192, 1) }
func BenchmarkLabelMainnetLanes4(b *testing.B) { benchmarkLabels(b, 8192, 4) }
func BenchmarkLabelMainnetLanes8(b *testing.B) { benchmarkLabels(b, 8192, 8) }
func BenchmarkLabelFastnetLanes8(b *testing.B) { benchmarkLabels(b, 2, 8) }
