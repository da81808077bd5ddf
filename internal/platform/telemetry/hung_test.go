package telemetry_test

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

func TestDisks_OmitAHungOne(t *testing.T) {
	needs.Root(t)
	hung := t.TempDir()
	disks := telemetry.NewDisks(map[string]string{"data": t.TempDir(), "post": hung})
	smalldisk.Hang(t, hung)
	require.Equal(t, 1, testutil.CollectAndCount(disks, "smeshery_process_disk_free_bytes"))
}
