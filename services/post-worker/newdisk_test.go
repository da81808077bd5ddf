package postworker

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

func TestAnnounce_MarksTheDiskOfTheDataDirectory(t *testing.T) {
	mounted := t.TempDir()
	smalldisk.New(t, 4).Bind(mounted)
	for dataDir, isSystemDisk := range map[string]bool{mounted: true, t.TempDir(): false} {
		w := start(t, mounted, func(cfg *Config, _ *Deps) { cfg.StateDir = filepath.Join(dataDir, "disks") })
		require.Equal(t, isSystemDisk, (<-w.queue.announced).Status.System)
		w.stop()
	}
}
