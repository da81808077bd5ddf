package postworker

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestDisks_KnownDataIsFoundAmongTooManyFiles(t *testing.T) {
	needs.Time(t)
	root, imported := t.TempDir(), t.TempDir()
	dirs := []string{filepath.Join(root, node(1).String()), filepath.Join(root, "farm", "post"), imported}
	known := []contract.KnownCopy{{Node: node(9), Dir: filepath.Join(root, "deleted")}}
	for i, dir := range dirs {
		initializeData(t, dir, node(byte(i+1)), wire.ATXID{1}, 2)
		known = append(known, contract.KnownCopy{Node: node(byte(i + 1)), Dir: dir})
	}
	require.NoError(t, postdata.Point(root, node(3), imported))
	for i := range 100_000 {
		require.NoError(t, os.Symlink("x", filepath.Join(root, strconv.Itoa(i))))
	}

	d := start(t, "", func(c *Config, _ *Deps) { c.Disks = []settings.Disk{{Path: t.TempDir()}} }).
		newDisk(settings.Disk{Path: root})
	require.True(t, d.announcementOf(d.scan(t.Context())).Partial)
	d.expectCopies(known)
	for range 2 {
		r := d.announcementOf(d.scan(t.Context()))
		require.False(t, r.Partial)
		require.Contains(t, r.Status.Warning, "more than 65536 entries")
		require.Len(t, r.Copies, len(dirs))
		for i, dir := range dirs {
			require.Equal(t, dir, r.Copies[i].Data.Dir)
			require.True(t, r.Copies[i].Data.Complete)
		}
	}
}
