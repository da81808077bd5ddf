package store

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
)

func TestReadPasswords_InEveryEncoding(t *testing.T) {
	const line = "*:*:*:state:secret\n"
	textfiletest.Each(t, "pgpass", line, func(t *testing.T, path string) {
		found, err := readPasswords(path, []string{"state"})
		require.NoError(t, err)
		require.Equal(t, map[string]string{"state": "secret"}, found)
	})
	path := textfiletest.Write(t, "pgpass", textfiletest.Encodings(line)["UTF-16LE"])
	_, err := readPasswords(path, []string{"state", "gossip"})
	require.ErrorIs(t, err, textfile.ErrNotText)
}
