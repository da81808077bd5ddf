package backup

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

func TestDecode_RefusesLongListsBeforeItAllocatesThem(t *testing.T) {
	empties := strings.Repeat("{},", 3_400_000) + "{}"
	plain := strings.NewReader(`{"version":1,"identities":[` + empties + `]}`)
	_, err := decode(plain)
	require.ErrorIs(t, err, ErrInvalid)
	require.Greater(t, plain.Len(), len(empties)-1<<16, "it stops at the first identity")

	_, err = decode(strings.NewReader(`{"version":1,"identities":[{"records":{"signed":[` + empties + `]}}]}`))
	require.ErrorIs(t, err, textfile.ErrTooManyValues)
	_, err = decodeIndex([]byte(`{"version":1,"recipients":[` + strings.Repeat(`"",`, maxIndexValues) + `""]}`))
	require.ErrorIs(t, err, textfile.ErrTooManyValues)

	archive := archiveOf(1)
	archive.Identities[0].Records.Progress = &records.Progress{Certificates: make([]records.Certificate, 2)}
	encoded, err := json.Marshal(archive)
	require.NoError(t, err)
	_, err = decode(bytes.NewReader(encoded))
	require.ErrorContains(t, err, "two certificates")
}

func TestDecrypt_RefusesEachTruncation(t *testing.T) {
	keys, recipients := newKey(t)
	for _, archive := range []*Archive{archiveOf(), archiveOf(1, 2)} {
		archive.Coinbase = &Coinbase{Address: "sm1", Changed: 1}
		encrypted, err := archive.encrypt(recipients)
		require.NoError(t, err)
		whole, err := decrypt(encrypted, keys)
		require.NoError(t, err)
		require.Equal(t, archive, whole)
		for size := 0; size < len(encrypted); size += 37 {
			_, err := decrypt(encrypted[:size], keys)
			require.Error(t, err, size)
		}
	}
}
