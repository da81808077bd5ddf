package snapshot

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
)

func TestDecompress_ChecksTheHeaderBeforeItWrites(t *testing.T) {
	t.Parallel()
	encoder, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	defer encoder.Close()
	const pageSize = 4096
	firstPage := func(pages uint32) []byte {
		page := make([]byte, pageSize)
		copy(page, sqliteMagic)
		binary.BigEndian.PutUint16(page[16:], pageSize)
		binary.BigEndian.PutUint32(page[28:], pages)
		return encoder.EncodeAll(page, nil)
	}
	mebibyte := encoder.EncodeAll(make([]byte, 1<<20), nil)
	manyZeros := bytes.Repeat(mebibyte, 10_000)

	for refusal, content := range map[string][]byte{
		"or a state.sql inside":       manyZeros,
		"limit is 100 times its size": slices.Concat(firstPage(10_000<<20/pageSize), manyZeros),
		"more data follows":           slices.Concat(firstPage(2), manyZeros),
		"unexpected EOF":              firstPage(2),
		"":                            slices.Concat(firstPage(2), mebibyte),
	} {
		from := filepath.Join(t.TempDir(), "snapshot.zst")
		require.NoError(t, os.WriteFile(from, content, 0o600))
		w := newWorkspace(t.TempDir(), from, nil)
		path, err := w.obtain(t.Context(), from, nil)
		w.close()
		require.False(t, w.has(databaseFile+partial), refusal)
		if refusal != "" {
			require.ErrorIs(t, err, ErrDamaged, refusal)
			require.ErrorContains(t, err, refusal)
			require.False(t, w.has(databaseFile), refusal)
			continue
		}
		require.NoError(t, err)
		file, err := os.Stat(path)
		require.NoError(t, err)
		require.EqualValues(t, 2*pageSize, file.Size())
	}
}
