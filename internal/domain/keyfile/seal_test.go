package keyfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
)

func TestSeal_OpensOnlyWithSecretAndStatement(t *testing.T) {
	secretOf := func(text string) TransferSecret {
		path := filepath.Join(t.TempDir(), "secret")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return TransferSecret(path)
	}
	key, secret := signing.NewKey([32]byte{1}), secretOf(strings.Repeat("a", minSecret))
	stated := Statement{Ticket: "ticket", Records: []byte("records")}
	sealed, err := secret.Seal(key, stated)
	require.NoError(t, err)
	require.NotContains(t, string(sealed), string(Format(key)))
	opened, err := secret.Open(sealed, stated)
	require.NoError(t, err)
	require.Equal(t, key.NodeID(), opened.NodeID())

	for _, forged := range []Statement{
		{Ticket: "next", Records: stated.Records},
		{Ticket: stated.Ticket},
		{Ticket: stated.Ticket, Records: stated.Records, Generated: true},
	} {
		_, err = secret.Open(sealed, forged)
		require.Error(t, err, forged)
	}
	_, err = secretOf(strings.Repeat("b", minSecret)).Open(sealed, stated)
	require.ErrorContains(t, err, "a different secret")
	_, err = secretOf("short").Seal(key, stated)
	require.ErrorContains(t, err, "expected at least 32")
}
