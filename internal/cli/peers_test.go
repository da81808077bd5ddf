package cli

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// peersOfFile returns the host's settings for those of a file, and which of them have no effect.
func peersOfFile(t *testing.T, settings string) (*p2p.Config, []string) {
	t.Helper()
	cfg, _, err := config.Resolve(config.Input{File: []byte(`{"p2p":` + settings + `}`)})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	return peersOf(cfg, params), cfg.Ignored()
}

// go-spacemesh has these settings as well, but not all of them have an effect there.
func TestPeers_HaveTheirSettings(t *testing.T) {
	defaults, _ := peersOfFile(t, `{}`)
	want := p2p.DefaultConfig(defaults.Network)
	require.Equal(t, want.Gossip, defaults.Gossip)
	require.Equal(t, want.Discovery, defaults.Discovery)
	require.True(t, defaults.AutoScale)
	require.Equal(t, slog.LevelInfo, defaults.LibraryLog)
	require.False(t, defaults.TransportMetrics)

	const settings = `"autoscale-peers":false,"p2p-metrics":true,"loglevel":"debug","gossip-peer-outbound-queue-size":9,"discovery-timings":{"advertise-retry-delay":"3s"}`
	c, ignored := peersOfFile(t, `{"disable-resource-manager":false,`+settings+`}`)
	require.Empty(t, ignored)
	require.False(t, c.AutoScale)
	require.True(t, c.TransportMetrics)
	require.Equal(t, slog.LevelDebug, c.LibraryLog)
	require.Equal(t, 9, c.Gossip.OutboundQueue)
	require.Equal(t, 3*time.Second, c.Discovery.AdvertiseRetry)

	_, ignored = peersOfFile(t, `{"enable-tcp-transport":false,`+settings+`}`)
	require.Equal(t, []string{"p2p.autoscale-peers", "p2p.p2p-metrics"}, ignored, "there is no resource manager, and no TCP")
}
