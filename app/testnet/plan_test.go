package testnet

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
)

func loadPlan(t *testing.T, dir string, o Options) (*Plan, error) {
	o.Preset, o.Nodes, o.Identities = "fastnet", 2, 1
	return LoadPlan(t.Context(), dir, o)
}

func configFile(t *testing.T, settings string) string {
	path := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(path, []byte(settings), 0o600))
	return path
}

func nodeConfig(t *testing.T, p *Plan, i int) *config.Config {
	raw, err := p.settings(i)
	require.NoError(t, err)
	cfg, _, err := config.Resolve(config.Input{Network: p.PublicFile(), File: raw})
	require.NoError(t, err)
	require.NoError(t, cfg.Check())
	return cfg
}

func TestPlan_FirstNodeRunsTheServices(t *testing.T) {
	dir := t.TempDir()
	_, err := loadPlan(t, dir, Options{Config: configFile(t, `{"recovery": {"recovery-lair": 1001}}`)})
	require.ErrorContains(t, err, "recovery-lair")

	p, err := loadPlan(t, dir, Options{Config: configFile(t, `{"smeshery": {"log-level": "debug"}}`)})
	require.NoError(t, err)
	expected := network.Fastnet()
	expected.Genesis.Time, expected.Genesis.Accounts = p.Genesis, p.params.Genesis.Accounts
	expected.ATXVersions = []network.ATXVersion{{Epoch: 2, Version: 1}, {Epoch: 1<<30 - 1, Version: 2}}
	expected.Post.K3 = expected.Post.K2
	expected.RuleVersions = network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}
	expected.Beacon.RoundsNumber = 0
	expected.Poet.GracePeriod, expected.Poet.PositioningATXSelectionTimeout = 28*time.Second, 22*time.Second
	require.Equal(t, expected, p.params)
	require.Len(t, p.params.Genesis.Accounts, 2)
	first, second := nodeConfig(t, p, 0), nodeConfig(t, p, 1)
	require.Regexp(t, "^http://"+first.Smeshery.BootstrapListener+"/ed25519-", second.Bootstrap.URL)
	require.Equal(t, []string{"http://" + first.Smeshery.PoET.Listen}, second.PoetURLs())
	require.EqualValues(t, []string{p.Nodes[0].Address()}, second.P2P.Bootnodes)
	require.FileExists(t, first.Smeshery.P2PKeyFile)
	require.Equal(t, "debug", second.Smeshery.LogLevel)

	again, err := loadPlan(t, dir, Options{})
	require.NoError(t, err)
	require.Equal(t, p, again)
	_, err = loadPlan(t, dir, Options{Checkpoint: "state.sql"})
	require.ErrorContains(t, err, "already has a network")
}

// The old network's configuration names services that are gone, and has settings of a single node.
func TestPlan_FromACheckpoint(t *testing.T) {
	needs.Time(t)
	const cases = "../../testdata/go-spacemesh"
	old := t.TempDir()
	historytest.RealNode(t, cases, old)
	p, err := loadPlan(t, t.TempDir(), Options{
		Config: filepath.Join(cases, "config.json"), Checkpoint: filepath.Join(old, "state.sql"),
		now: func() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) },
	})
	require.NoError(t, err)
	first, second := nodeConfig(t, p, 0), nodeConfig(t, p, 1)
	require.FileExists(t, first.Smeshery.CheckpointFile)
	require.Regexp(t, "^http://"+p.Bootstrap+"/checkpoint.json#sha256=", second.Recovery.URI)
	require.Regexp(t, "^http://"+p.Bootstrap+"/ed25519-", second.Bootstrap.URL)
	require.Equal(t, []string{"http://" + p.PoET}, second.PoetURLs())
	require.Equal(t, "interop", second.Genesis.ExtraData)
	require.Empty(t, p.Settings)
}

// go-spacemesh refuses Smeshery's own settings, and Smeshery a node without keys.
func TestPlan_WithGoSpacemesh(t *testing.T) {
	dir := t.TempDir()
	p, err := LoadPlan(t.Context(), dir,
		Options{Preset: "fastnet", Nodes: 2, Identities: 1, GoSpacemesh: "/bin/go-spacemesh"})
	require.NoError(t, err)
	require.NoError(t, p.add(t.Context(), Node{OnlyPeers: []string{p.Nodes[1].Address()}}))
	var all [3]struct{ Smeshery, P2P, API, Smeshing section }
	for i := range all {
		raw, err := p.settings(i)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(raw, &all[i]))
	}
	require.Contains(t, all[0].Smeshery, "poet-listener")
	require.Nil(t, all[1].Smeshery)
	require.NotContains(t, all[1].API, "publicservices")
	require.EqualValues(t, 1, all[2].Smeshery["identities"])
	require.Equal(t, false, all[2].Smeshing["smeshing-start"])
	require.Equal(t, []any{p.Nodes[1].Address()}, all[2].P2P["bootnodes"])
	require.Equal(t, true, all[2].P2P["disable-dht"])
}
