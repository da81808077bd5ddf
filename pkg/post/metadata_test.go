package post

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// fullMetadata has all fields. Disks have such files, so no upgrade of package shared may change their format.
const fullMetadata = `{
	"NodeId": "AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
	"CommitmentAtxId": "AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
	"LabelsPerUnit": 64,
	"NumUnits": 1,
	"MaxFileSize": 4294967296,
	"Nonce": 0,
	"NonceValue": "000102030405060708090a0b0c0d0e0f",
	"LastPosition": 128
}`

func TestMetadata_KeepsItsFormat(t *testing.T) {
	m, err := ParseMetadata([]byte(fullMetadata))
	require.NoError(t, err)
	require.Equal(t, fullMetadata, string(m.Encode()))
}

func TestParseMetadata_SaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct{ valid, hostile, message string }{
		{`"AQAA`, `"`, "NodeId has 29 bytes"},
		{`"AgAA`, `"`, "CommitmentAtxId has 29 bytes"},
		{`"NumUnits": 1,`, ``, "missing or 0"},
		{`"NumUnits": 1`, `"NumUnits": 4294967296`, "NumUnits"},
		{`4294967296`, `0`, "missing or 0"},
		{`0e0f`, `0e`, "NonceValue has 15 bytes"},
		{`0e0f`, `0ezz`, "invalid byte"},
		{fullMetadata, strings.Repeat("[", 1<<20), "1048576 bytes"},
	} {
		_, err := ParseMetadata([]byte(strings.Replace(fullMetadata, c.valid, c.hostile, 1)))
		require.ErrorIs(t, err, ErrMetadata)
		require.ErrorContains(t, err, c.message)
	}
}
