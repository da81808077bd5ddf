package config

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
)

func TestDisks_FromFlags(t *testing.T) {
	disks := func(args ...string) []settings.Disk {
		return resolve(t, "{}", append(args, "--data-dir", "/d")...).Disks()
	}
	require.Equal(t, []settings.Disk{{Path: "/d/post", Create: true}}, disks())
	require.Empty(t, disks("--disk", "none"))
	require.Equal(t, []settings.Disk{{Name: "a", Path: "/mnt/a"}, {Path: "/mnt/x=y"}},
		disks("--disk", "a=/mnt/a/", "--disk", "/mnt/x=y"))
	require.Equal(t, []settings.Disk{{Path: "/mnt/a"}, {Path: "/old", Create: true}},
		disks("--disk", "/mnt/a", "--post-dir", "/old"))
	for _, list := range []string{"relative", "a:b=/a", "/a,/a/", "a=/a,a=/b", "none,/a", "a="} {
		require.Contains(t, problems(resolve(t, "{}", "--disk", list)), "smeshery.disks", list)
	}
}
