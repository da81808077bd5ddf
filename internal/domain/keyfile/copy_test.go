package keyfile

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
)

func TestCopies_NeedTheSecretAndTheRecipient(t *testing.T) {
	var secrets [2]TransferSecret
	var recipients [2]Recipient
	for i := range secrets {
		var err error
		secrets[i] = SecretIn(t.TempDir())
		require.NoError(t, secrets[i].Create())
		recipients[i], err = NewRecipient()
		require.NoError(t, err)
	}
	files := []Identity{{Name: "a.key", Key: signing.NewKey([32]byte{1})}}
	sealed, err := secrets[0].SealCopies(recipients[0].Public(), files)
	require.NoError(t, err)
	opened, err := recipients[0].Open(secrets[0], sealed)
	require.NoError(t, err)
	require.Equal(t, files, opened)
	_, err = recipients[0].Open(secrets[1], sealed)
	require.Error(t, err)
	_, err = recipients[1].Open(secrets[0], sealed)
	require.Error(t, err)
}
