package vrf

import (
	"testing"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519/extra/ecvrf"
	"github.com/stretchr/testify/require"
)

func TestDrawer_MatchesProve(t *testing.T) {
	for i := range byte(32) {
		seed, message := [32]byte{i}, make([]byte, i)
		proof, head := Prove(seed, message), NewDrawer(seed).Draw(message)
		require.Equal(t, proof[:32], head[:32])
	}
}

// go-spacemesh verifies with the package ecvrf.
func TestDrawer_VariantsAreValid(t *testing.T) {
	for i := range byte(8) {
		d, message, seen := NewDrawer([32]byte{i}), make([]byte, i), make(map[uint64]bool)
		for variant, head := range d.Variants(message) {
			proof := d.Prove(message, variant)
			require.Equal(t, head[:32], proof[:32])
			require.Equal(t, variant == 0, head == d.Draw(message))
			require.True(t, Verify(d.id, message, proof))
			valid, _ := ecvrf.Verify(d.id[:], proof[:], message)
			require.True(t, valid)
			seen[Prefix64(proof)] = true
		}
		require.Len(t, seen, 8)
	}
}
