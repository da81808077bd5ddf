package bootstrap

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func unsorted(n int) *Update {
	u := &Update{Epoch: 2, Beacon: wire.Beacon{1}, ActiveSet: make([]wire.ATXID, n)}
	for i := range u.ActiveSet {
		u.ActiveSet[i] = wire.ATXID(wire.Sum(binary.BigEndian.AppendUint32(nil, uint32(i))))
	}
	return u
}

func TestRead_SortsFullBuckets(t *testing.T) {
	u := unsorted(70_000)
	for i := range u.ActiveSet[100:] {
		u.ActiveSet[i][0] = 7
	}
	d, err := Read(bytes.NewReader(encode(u)), Version, func(*Document) {})
	require.NoError(t, err)
	sorted := slices.SortedFunc(slices.Values(u.ActiveSet), wire.Compare[wire.ATXID])
	require.True(t, slices.Equal(sorted, slices.Concat(slices.Collect(d.Set)...)))

	u.ActiveSet[60_000] = u.ActiveSet[5]
	_, err = Read(bytes.NewReader(encode(u)), Version, func(*Document) {})
	require.ErrorIs(t, err, ErrSchema)
}

func BenchmarkRead(b *testing.B) {
	raw := encode(unsorted(5_400_000))
	b.ReportAllocs()
	for b.Loop() {
		_, err := Read(bytes.NewReader(raw), Version, func(*Document) {})
		require.NoError(b, err)
	}
}
