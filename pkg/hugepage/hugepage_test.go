package hugepage

import (
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
)

func offsetInPage[T any](values []T) uintptr { return uintptr(unsafe.Pointer(&values[0])) % Size }

func TestWholePages_StayWithinTheMemory(t *testing.T) {
	memory := wholePages(make([]byte, 4*Size))[:3*Size]
	require.Zero(t, offsetInPage(memory))
	require.Len(t, wholePages(memory), 3*Size)
	require.Len(t, wholePages(memory[:3*Size-1]), 2*Size)
	require.Same(t, &memory[Size], &wholePages(memory[1:])[0])
	require.Empty(t, wholePages(memory[1:2*Size-1]))
	require.Empty(t, wholePages(memory[1:2]))
}

func TestWords_BeginAtAHugePage(t *testing.T) {
	for _, n := range []int{Size / 4, Size/4 + 1, Size} {
		words := Words(n)
		require.Len(t, words, n)
		require.Zero(t, offsetInPage(words))
	}
	require.Empty(t, Words(0))
	require.Empty(t, Make[[3]byte](0))
}
