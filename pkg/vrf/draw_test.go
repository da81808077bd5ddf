package vrf

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDrawer_MatchesProve(t *testing.T) {
	for i := range byte(32) {
		seed, message := [32]byte{i}, make([]byte, i)
		proof, head := Prove(seed, message), NewDrawer(seed).Draw(message)
		require.Equal(t, proof[:32], head[:32])
	}
}
