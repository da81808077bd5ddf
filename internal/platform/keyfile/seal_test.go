package keyfile

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
)

// FuzzOpen has seeds that only another recipient can open.
func FuzzOpen(f *testing.F) {
	key := signing.NewKey([32]byte{1})
	recipient, err := NewRecipient()
	require.NoError(f, err)
	sealed, err := Seal(key, recipient.Public())
	require.NoError(f, err)
	opened, err := recipient.Open(sealed)
	require.NoError(f, err)
	require.Equal(f, key.Seed(), opened.Seed())

	other, err := NewRecipient()
	require.NoError(f, err)
	f.Add(sealed)
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, sealed []byte) {
		_, err := other.Open(sealed)
		require.Error(t, err)
	})
}
