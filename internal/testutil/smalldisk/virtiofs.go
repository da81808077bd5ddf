package smalldisk

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// LikeVirtiofs returns a path on a file system that counts blocks of 4 KiB, and reports a transfer size of 1 MiB. size
// and free are in bytes.
func LikeVirtiofs(tb testing.TB, size, free uint32) string {
	needs.Root(tb)
	const blockSize, transferSize, maxName = 4096, 1 << 20, 255
	mountPoint, err := os.CreateTemp(tb.TempDir(), "file")
	require.NoError(tb, err)
	require.NoError(tb, mountPoint.Close())
	path := mountPoint.Name()
	// struct fuse_kstatfs has five counts of 64 bits, three sizes, and padding.
	counts := words(size/blockSize, 0, free/blockSize, 0, free/blockSize, 0, 0, 0, 0, 0)
	file := &fuseFile{statfs: slices.Concat(counts, words(transferSize, maxName, blockSize), make([]byte, 28))}
	file.cover(tb, path)
	return path
}
