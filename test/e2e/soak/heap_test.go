package soak

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/pprof/profile"
	"github.com/stretchr/testify/require"
)

// The parts of the live heap, in bytes.
const (
	caches    = "caches"
	otherHeap = "other heap"
)

// boundedParts names the functions whose memory has a fixed limit. Caches need hundreds of epochs to fill, so they
// would hide a leak in the other heap.
var boundedParts = map[string]string{
	"hashicorp/golang-lru":   caches,
	"registry.(*pieces).get": caches,
}

// liveHeap sums up a heap profile. The runtime's metric would also count the garbage of writing that profile.
func liveHeap(t *testing.T, raw []byte) sample {
	parsed, err := profile.ParseData(raw)
	require.NoError(t, err)
	inUse := slices.IndexFunc(parsed.SampleType, func(v *profile.ValueType) bool { return v.Type == "inuse_space" })
	parts := make(sample)
	for _, allocation := range parsed.Sample {
		if bytes := allocation.Value[inUse]; bytes > 0 {
			parts[partOf(allocation.Location)] += float64(bytes)
		}
	}
	return parts
}

func partOf(stack []*profile.Location) string {
	for _, location := range stack {
		for _, line := range location.Line {
			for function, part := range boundedParts {
				if strings.Contains(line.Function.Name, function) {
					return part
				}
			}
		}
	}
	return otherHeap
}
