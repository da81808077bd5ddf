package hostos

import (
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestMountsOf_SeesEachChangeAtOnce(t *testing.T) {
	needs.Root(t)
	dir := t.TempDir()
	unmounted := MountsOf(dir)
	for range 20 {
		require.NoError(t, unix.Mount("disk", dir, "tmpfs", 0, ""))
		mounted := MountsOf(dir)
		require.NoError(t, unix.Unmount(dir, 0))
		require.Len(t, mounted, len(unmounted)+1)
		require.Equal(t, unmounted, MountsOf(dir))
	}
}

func TestMounts_AreNotReadForEachCall(t *testing.T) {
	reads := 0
	var last *Mount
	for range 1000 {
		if first := &kernel("/").mounts()[0]; first != last {
			reads++
			last = first
		}
	}
	require.Less(t, reads, 500, "other tests may mount something")
}
