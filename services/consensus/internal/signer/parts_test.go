package signer

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInParts_RequestsFitIntoMessages(t *testing.T) {
	parts := func(items, size int) (lengths []int) {
		inParts(func(int) int { return size }, func(_ context.Context, _ string, at []int) {
			lengths = append(lengths, len(at))
		})(t.Context(), "", make([]int, items))
		return lengths
	}
	require.Equal(t, []int{1000}, parts(1000, 400))
	require.Equal(t, []int{357, 357, 86}, parts(800, 47_000))
	require.Equal(t, []int{32_768, 1}, parts(32_769, 10))
}
