package node

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/peer"
)

// file is a configuration file whose keys are whole paths.
type file map[string]any

var eightCores = &config.Place{Home: "/home/operator", Temp: "/tmp", CPUs: 8}

func configure(t *testing.T, in config.Input) *Config {
	t.Helper()
	in.Optional, in.Place = true, eightCores
	settings, _, err := config.Resolve(in)
	require.NoError(t, err)
	cfg, err := configOf(settings)
	require.NoError(t, err)
	return &cfg
}

func (f file) input(t *testing.T) config.Input {
	raw, err := json.Marshal(f)
	require.NoError(t, err)
	return config.Input{File: raw}
}

// effect returns all that a process and its services receive from the settings.
func effect(c *Config) []any {
	process, s := *c, c.Settings
	process.Settings = nil
	return []any{
		process, c.gossip(), c.host(), c.poet(), c.activation(), c.worker(), c.state(), c.consensus(), c.api(),
		c.bootstrap(), c.pow(), c.admin(), logConfig(s), s.LogLevels(),
		s.Smeshery.Identities, s.Smeshery.LogFile, // read when the data directory is opened
	}
}

// otherValue returns a value that is no network's default.
func otherValue(t *testing.T, s config.Setting, network string) any {
	const upgrade = "committeeupgrade"
	for suffix, v := range (file{
		upgrade: file{"layer": 7, "size": 7}, "accounts": file{"a": 7}, "atx-versions": file{"7": 2},
		"fetch.servers": file{"ax/1": file{"interval": "7s", "queue": 7, "requests": 7}},
		"poet-servers":  []file{{"address": "http://poet.example"}}, "push-header": file{"a": "b"},
		"rule-versions":        file{"7": 1},
		"poet-schedules":       []file{{"name": "late"}},
		"historicalwindowsize": []file{{"window": 7}}, "minimalactivesetweight": []file{{"weight": 7}},
		"beacon-q": "1/7", "beacon-theta": "1/7", "genesis-time": "2030-01-02T03:04:05Z", "preset": "fastnet",
		"post-pow-difficulty": strings.Repeat("7", 64), "blocklist": "7.0.0.0/8", "p2p-reachability": "public",
		"p2p.listen": "/ip4/7.7.7.7", "advertise-address": "/ip4/7.7.7.7", "log-encoder": "json",
		"provider": 7, "trusted-proxies": "7.0.0.0/8",
		"powflags": 7, "db-skip-migrations": 7, "eviction-strategy": 1, "post-init-keys": "7.key",
		"smeshing-coinbase": map[string]string{
			"mainnet":    "sm1qqqqqqz9rf583slhn38g6q6a562ctltv9fv5w8q2gdz9k",
			"standalone": "standalone1qqqqqqp3qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqvqtwcg",
		}[network],
		"randomx-mode": map[string]string{"mainnet": "light", "standalone": "fast"}[network],
	}) {
		if strings.HasSuffix(s.Path, suffix) {
			return v
		}
	}
	if s.Section() == "logging" || strings.HasSuffix(s.Path, "level") {
		return "debug"
	}
	var v any
	require.NoError(t, json.Unmarshal([]byte(s.Default(network)), &v))
	switch v := v.(type) {
	case bool:
		return !v
	case float64:
		return 77
	case string:
		if _, err := strconv.ParseUint(v, 10, 64); err == nil || strings.HasPrefix(v, "$CPU") {
			return "77"
		}
		if _, err := time.ParseDuration(v); err == nil {
			return "777ms"
		}
	}
	return "other"
}

func TestSettings_ReachTheirFields(t *testing.T) {
	plain := configure(t, config.Input{})
	require.Equal(t, 8, plain.activation().Workers)
	require.Equal(t, 50, plain.host().Requests.Servers["ax/1"].Requests)
	require.True(t, plain.activation().Off, "local.key may be copied from another replica later")

	cfg := configure(t, file{
		"fetch.batchsize": 7, "fetch.maxretriesforrequest": 0, "poet.info-cache-ttl": "9s", "poet.retry-max": 0,
		"fetch.servers": file{"ax/1": file{"interval": "1s", "queue": 10, "requests": 1}},
		"smeshing.smeshing-opts.smeshing-opts-provider": 1, "smeshery.remote-k2pow": settings.ClusterPow,
	}.input(t))
	fetch := cfg.gossip().Fetch
	require.Equal(t, []any{7, 3 * time.Millisecond, 32, 0},
		[]any{fetch.BatchSize, fetch.BatchTimeout, fetch.QueueSize, fetch.MaxRetriesForRequest})
	require.Equal(t, 9*time.Second, cfg.activation().Poet.InfoTTL)
	require.Zero(t, cfg.activation().Poet.MaxRetries)
	servers := cfg.host().Requests.Servers
	require.Equal(t, peer.ServerRate("ax/1"), servers["ax/1"], "go-spacemesh's rate can be chosen")
	require.Equal(t, 50, servers["as/1"].Requests, "other protocols keep their default")
	require.Equal(t, []uint32{1}, cfg.worker().Providers)
	require.Equal(t, settings.ClusterPow, cfg.worker().RemoteK2Pow)
}

// The restored layer is read from the database after the settings. To peers, a network that was
// restored from a checkpoint is another one.
func TestSettings_OfARestoredNetwork(t *testing.T) {
	cfg := configure(t, config.Input{})
	cfg.Network.Restored = 100
	require.Equal(t, cfg.Network, cfg.host().Network)
	require.Equal(t, cfg.Network, cfg.gossip().Sync.Network)
}

func TestSettings_LeasesAreShortWhereStandbysCanExist(t *testing.T) {
	cfg := configure(t, config.Input{})
	cfg.Network.LayerDuration = 15 * time.Second
	require.Equal(t, 15*time.Second, cfg.consensus().LeaseTTL)
	cfg.Network.LayerDuration = 5 * time.Minute
	require.Equal(t, 150*time.Second, cfg.consensus().LeaseTTL)
	require.Equal(t, 150*time.Second, cfg.activation().LeaseTTL)
	cfg.DatabaseURL = "postgres://db.example/smeshery"
	require.Equal(t, sharedLeaseTTL, cfg.consensus().LeaseTTL)
	require.Equal(t, 15*time.Second, cfg.activation().LeaseTTL)
	cfg.Network.LayerDuration = 15 * time.Second
	require.Equal(t, sharedLeaseTTL, cfg.activation().LeaseTTL)
	require.Equal(t, 2*time.Second, configure(t, file{"smeshery.lease-ttl": "2s"}.input(t)).activation().LeaseTTL)
}

func TestSettings_LimitOnlyThePoetOfTheDemo(t *testing.T) {
	demo := configure(t, config.Input{Preset: "standalone", Standalone: true})
	require.EqualValues(t, 300, demo.poet().EnoughLeaves)
	for _, in := range []config.Input{
		{},
		{Args: []string{"--preset", "fastnet"}},
		{Preset: "standalone", Standalone: true, Args: []string{"--preset", "fastnet"}},
	} {
		cfg := configure(t, in)
		require.Zero(t, cfg.poet().EnoughLeaves)
	}
}

func TestSettings_OnlyANetworkWithoutPeersPrunesBallotsByDefault(t *testing.T) {
	retained := func(args ...string) int {
		cfg := configure(t, config.Input{Args: args})
		return int(cfg.consensus().RetainEpochs)
	}
	require.Equal(t, 1440, retained("--preset=standalone"))
	require.Zero(t, retained("--preset=standalone", "--retain-epochs=0"))
	require.Zero(t, retained("--preset=standalone", "--db-prune-interval=0s"))
	require.Zero(t, retained("--preset=fastnet"))
}
