package node

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
)

// DiskLow and DiskFull are about the directories of needSpace.
func TestNeedSpace_LeavesOutDisksOfPostData(t *testing.T) {
	watched := func(args ...string) map[string]string {
		settings, _, err := config.Resolve(config.Input{Preset: "fastnet", Optional: true, Args: args})
		require.NoError(t, err)
		c := &Config{Settings: settings, DataDir: "/d"}
		return c.needSpace()
	}
	require.Empty(t, watched("--target", "post-worker", "--disk", "/d"))
	all := watched("--post-dir", "/mnt/post")
	require.Equal(t, "/d", all["data"])
	for _, dir := range all {
		require.NotEqual(t, "/mnt/post", dir)
	}
}
