package scheduler

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation/internal/config"
)

// Options that no task can carry, or no data can be made with, are rejected at once.
func TestDataOptions_ImpossibleAreRejected(t *testing.T) {
	s := &Scheduler{cfg: &config.Config{Network: network.Fastnet()}}
	for _, o := range []contract.DataOptions{
		{Units: 1 << 31}, {Dir: "relative"}, {Dir: "/" + strings.Repeat("d", 1<<13)}, {MaxFileSize: 1023},
	} {
		require.ErrorIs(t, s.checkData(&o), bus.BadRequest)
	}
	s.cfg.DataRoots = postdata.Roots{"/data/post", "/mnt/disk"}
	require.NoError(t, s.checkData(&contract.DataOptions{Dir: "/mnt/disk/mine"}))
	for _, dir := range []string{"/etc", "/data/post/../../etc", "/mnt/disk2"} {
		err := s.checkData(&contract.DataOptions{Dir: dir})
		require.ErrorIs(t, err, bus.BadRequest)
		require.ErrorContains(t, err, "--disk")
	}
}
