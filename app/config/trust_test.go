package config

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	demoGenesis = `"preset": "fastnet",
		"genesis": {"genesis-time": "2030-01-01T00:00:00Z", "genesis-extra-data": "demo"}`
	demoAddress = "stest1qqqqqqxq3nddx2xwn4xv3g2d528y47386lpjd8qk344s7"
)

func writeFile(t *testing.T, name, content string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func resolveArgs(environ []string, args ...string) (*Config, error) {
	c, _, err := Resolve(Input{Args: args, Environ: environ, Optional: true, Place: recorded})
	return c, err
}

func TestNetwork_IsBelowTheOtherSources(t *testing.T) {
	shared := writeFile(t, "net.json", `{`+demoGenesis+`, "p2p": {"min-peers": 3}, "poet": {"retry-max": 3}}`)
	own := writeFile(t, "own.yaml", "p2p: {min-peers: 4}\nsmeshing: {smeshing-coinbase: "+demoAddress+"}\n"+
		"smeshery: {backup-destination: /mnt/nas}")
	c, err := resolveArgs([]string{"SMESHERY_LOG_LEVEL=warn"}, "--network", shared, "--config", own, "-d", "/node")
	require.NoError(t, err)
	require.Equal(t, "demo", c.NetworkName())
	require.Equal(t, "fastnet", c.Preset)
	require.Equal(t, 4, c.P2P.MinPeers)
	for path, source := range map[string]string{
		"poet.retry-max": shared, "p2p.min-peers": own, coinbasePath: own, "smeshery.backup-destination": own,
		"smeshery.log-level": "$SMESHERY_LOG_LEVEL", "main.data-folder": "--data-dir", "p2p.low-peers": "",
	} {
		require.Equal(t, source, c.Source(path), path)
	}

	_, err = resolveArgs(nil, "--network", shared, "--preset", "testnet")
	require.ErrorContains(t, err, "is based on fastnet")
	_, err = resolveArgs(nil, "--network", shared, "--config", "https://127.0.0.1:1/config.json")
	require.ErrorIs(t, err, errTwoNetworks)
	_, err = resolveArgs(nil, "--network", "")
	require.ErrorIs(t, err, errEmptyNetwork)
	other := writeFile(t, "old.json", `{"genesis": {"genesis-extra-data": "old"}}`)
	_, err = resolveArgs(nil, "--network", shared, "--config", other)
	require.ErrorIs(t, err, errTwoGeneses)
	_, err = resolveArgs(nil, "--network", shared, "--config", shared)
	require.NoError(t, err)
}

func TestNetwork_RefusesTheSettingsOfANode(t *testing.T) {
	for path, setting := range map[string]string{
		coinbasePath:                  `"Smeshing": {"SMESHING-coinbase": "` + demoAddress + `"}`,
		"smeshery.backup-destination": `"smeshery.backup-destination": "s3://founder/keys"`,
		"main.data-folder":            `"main": {"data-folder": "/srv/www"}`,
		"p2p.listen":                  `"p2p": {"listen": ["/ip4/0.0.0.0/tcp/7513"]}`,
	} {
		file := writeFile(t, "config.json", "{"+demoGenesis+", "+setting+"}")
		_, err := resolveArgs(nil, "--network", file, "--coinbase", demoAddress, "--backup-destination=")
		require.ErrorIs(t, err, ErrNotNetwork, path)
		require.ErrorContains(t, err, path)
	}
}

func TestConfig_RefusesAGenesisBesideSensitiveSettings(t *testing.T) {
	for path, value := range map[string]string{
		"smeshery.backup-destination": `"s3://founder/keys"`, "smeshery.backup-recipients": `["age1founder"]`,
		"smeshery.database": `"postgres://founder/db"`, "smeshery.nats": `"nats://founder:4222"`,
		"smeshery.key-transfer-secret-file": `"/etc/hostname"`, "smeshery.log-file": `"identities/local.key"`,
		"smeshery.checkpoint-file": `"identities/local.key"`, "smeshery.webhook-url-file": `"url"`,
		"smeshery.private-api-auth": `"none"`, "smeshery.private-api-ca-cert": `"ca.pem"`,
		"smeshery.console-auth": `"proxy"`, "smeshery.console-operator-token-file": `"config.json"`,
		"smeshery.console-listener": `":10088"`, "api.grpc-post-listener": `"0.0.0.0:9094"`,
		"api.grpc-tls-services": `["smesher"]`, "main.pprof-listener": `":6060"`,
	} {
		setting := `"` + path + `": ` + value
		file := writeFile(t, "config.json", "{"+demoGenesis+", "+setting+"}")
		_, err := resolveArgs(nil, "--config", file, "--backup-destination=/mnt/nas")
		require.ErrorIs(t, err, ErrCombined, path)
		require.ErrorContains(t, err, "Move "+path+" to a file of your own")

		shared := writeFile(t, "network.json", "{"+demoGenesis+"}")
		_, err = resolveArgs(nil, "--network", shared, "--config", writeFile(t, "node.json", "{"+setting+"}"))
		require.NoError(t, err, "the advice for %s", path)
	}
}

func TestConfig_AcceptsTheCombinedFilesOfGoSpacemesh(t *testing.T) {
	file := writeFile(t, "config.json", `{`+demoGenesis+`,
		"main": {"data-folder": "/srv/node", "metrics": true, "pprof-server": true, "pprof-listener": "localhost:6060"},
		"api": {"grpc-post-listener": "127.0.0.1:9094", "grpc-tls-listener": "0.0.0.0:9095"},
		"smeshing": {"smeshing-start": true, "smeshing-coinbase": "`+demoAddress+`"},
		"smeshery": {"identities": 100, "disks": ["/mnt/d1"], "private-api-auth": "token"}}`)
	c, err := resolveArgs(nil, "--config", file)
	require.NoError(t, err)
	require.Equal(t, file, c.Source(coinbasePath))
}

func TestDefaults_ExposeNothingUnasked(t *testing.T) {
	for _, preset := range Presets() {
		c, err := resolveArgs(nil, "--preset", preset)
		require.NoError(t, err)
		require.Empty(t, c.API.PostListener, preset)
		require.NotContains(t, c.Bootstrap.URL, publicDomain, preset)

		standalone, _, err := Resolve(Input{Preset: preset, Standalone: true, Optional: true, Place: recorded})
		require.NoError(t, err)
		require.Regexp(t, `^127\.0\.0\.1:`, standalone.API.PublicListener, preset)
	}
}

func TestListen_ReplacesOnlyThePresetsAddress(t *testing.T) {
	const usual, other, quic = "/ip4/0.0.0.0/tcp/7513", "/ip4/127.0.0.1/tcp/7514", "/ip4/0.0.0.0/udp/7513/quic-v1"
	listen := func(args ...string) []string {
		c, err := resolveArgs(nil, append(args, "--preset", "fastnet")...)
		require.NoError(t, err)
		return c.P2P.Listen
	}
	require.Equal(t, []string{other}, listen("--listen", other))
	require.Equal(t, []string{usual, quic}, listen("--listen", quic))
	file := writeFile(t, "node.json", `{"p2p": {"listen": ["`+usual+`"]}}`)
	require.Equal(t, []string{usual, other}, listen("--config", file, "--listen", other))
}
