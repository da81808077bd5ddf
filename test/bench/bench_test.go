package bench

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

func TestSizes_FollowTheirDefinitions(t *testing.T) {
	small, full := Sizes()["small"], Sizes()["full"]
	h, err := small.history()
	require.NoError(t, err)
	require.Equal(t, []int{1_100_000}, h.Older)
	h, err = full.history()
	require.NoError(t, err)
	require.InDelta(t, 35e9, databaseBytes(h), 1e8)
	require.LessOrEqual(t, databaseBytes(h), int64(35e9))
	intake, _ := small.intake()
	require.Equal(t, 100_000, intake)
	require.Equal(t, 3_000_000, full.members())
}

func TestPlan_PlacesTheClockOnAnyDay(t *testing.T) {
	now := time.Now()
	p, err := newPlan(Sizes()["full"], now)
	require.NoError(t, err)
	for _, later := range []time.Duration{0, time.Hour, 30 * 24 * time.Hour} {
		params, err := p.network(p.layerDuration(now.Add(later))).params()
		require.NoError(t, err)
		require.Equal(t, p.Played, params.Clock().LayerAt(now.Add(later)))
		require.WithinDuration(t, now.Add(later), params.Clock().Start(p.Played), time.Millisecond)
	}
}

func TestSettings_NameNoServerOfMainnet(t *testing.T) {
	p, err := newPlan(Sizes()["small"], time.Now())
	require.NoError(t, err)
	cfg, err := p.network(p.Size.LayerDuration).add(local()).resolve()
	require.NoError(t, err)
	require.NoError(t, cfg.Check())
	require.Empty(t, cfg.P2P.Bootnodes)
	require.Empty(t, cfg.PoetURLs())
	require.Empty(t, cfg.Bootstrap.URL)

	const bootnode = "/ip4/127.0.0.1/tcp/1/p2p/12D3KooWPStnitMbLyWAGr32gHmPr538mT658Thp6zTUujZt3LRf"
	cfg, err = p.network(p.Size.LayerDuration).add(local()).add(settings{
		"p2p.bootnodes":     []string{bootnode},
		"main.poet-servers": []map[string]string{{"address": "http://127.0.0.1:1"}},
	}).resolve()
	require.NoError(t, err)
	require.Equal(t, []string{bootnode}, cfg.P2P.Bootnodes)
	require.Equal(t, []string{"http://127.0.0.1:1"}, cfg.PoetURLs())

	params, err := cfg.Params()
	require.NoError(t, err)
	expected := network.Mainnet().Tortoise
	expected.HistoricalWindows = nil
	require.Equal(t, expected, params.Tortoise)
}

func TestRun_RemovesOnlyItsOwnFiles(t *testing.T) {
	o := Options{Dir: t.TempDir(), Progress: t.Logf}
	foreign := filepath.Join(o.Dir, "local.key")
	require.NoError(t, os.WriteFile(foreign, nil, 0o600))
	_, err := Run(t.Context(), o)
	require.ErrorContains(t, err, "has files")
	require.FileExists(t, foreign)

	o.Dir, o.Size = filepath.Join(t.TempDir(), "new"), Sizes()["full"]
	o.Size.Disk = 5e13
	_, err = Run(t.Context(), o)
	require.ErrorContains(t, err, "of disk space")
	require.NoDirExists(t, o.Dir)

	interrupted, interrupt := context.WithCancel(t.Context())
	o.Size, o.Progress = smallest(2), func(string, ...any) { interrupt() }
	_, err = Run(interrupted, o)
	require.ErrorIs(t, err, context.Canceled)
	require.NoDirExists(t, o.Dir)
}
