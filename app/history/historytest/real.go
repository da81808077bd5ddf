package historytest

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
)

// RealNode unpacks the data directory that go-spacemesh wrote into dir. cases is the path of testdata/go-spacemesh.
func RealNode(t testing.TB, cases, dir string) {
	t.Helper()
	f, err := os.Open(filepath.Join(cases, "killed.tar.zst"))
	require.NoError(t, err)
	defer f.Close()
	plain, err := zstd.NewReader(f)
	require.NoError(t, err)
	defer plain.Close()
	for archive := tar.NewReader(plain); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		require.NoError(t, err)
		if h.Typeflag != tar.TypeReg {
			continue
		}
		content, err := io.ReadAll(archive)
		require.NoError(t, err)
		path := filepath.Join(dir, h.Name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, content, 0o600))
	}
}
