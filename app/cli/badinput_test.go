package cli

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// refused runs smeshery standalone, which must exit with an error, and returns its stderr.
func refused(t *testing.T, args ...string) string {
	t.Helper()
	stderr := new(output)
	code := run(t.Context(), &terminal.UI{Stdout: io.Discard, Stderr: stderr}, append([]string{
		"standalone", "--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0",
		"--metrics-listener", "127.0.0.1:0", "--poet-listener", porttest.Reserve(t),
	}, args...))
	require.Equal(t, exitError, code, "%v: %s", args, stderr)
	return stderr.String()
}

func TestStandalone_RefusesInvalidSettings(t *testing.T) {
	needs.Time(t)
	dir := filepath.Join(t.TempDir(), "net")
	for args, want := range map[string]string{
		"--layer-duration 0s":                       "--layer-duration (main.layer-duration): 0s, expected more than 0",
		"--layer-duration 1s --layers-per-epoch 80": "hare terminates later",
		"--layer-duration soon":                     `"--layer-duration" flag`,
		"--layers-per-epoch 0":                      "--layers-per-epoch (main.layers-per-epoch): 0 layers",
		"--layers-per-epoch -3":                     `"--layers-per-epoch" flag`,
		"--layers-per-epoch 2":                      "--eligibility-confidence-param",
		"--layers-per-epoch 4 --cycle-gap 13s": "--layers-per-epoch (main.layers-per-epoch): " +
			"the beacon takes 24s, but an epoch of 4 layers of 6s is only 24s",
		"--identities 0":                "--identities (smeshery.identities): 0 identities",
		"--phase-shift 10h":             "--phase-shift (poet.phase-shift)",
		"--cycle-gap 1m":                "--cycle-gap (poet.cycle-gap)",
		"--cycle-gap 9s":                "--grace-period (poet.grace-period)",
		"--grpc-json-listener nonsense": "--grpc-json-listener (api.grpc-json-listener)",
		"--metrics-listener 127.0.0.1:99999": "--metrics-listener (smeshery.metrics-listener): " +
			"\"127.0.0.1:99999\", expected an address",
		"--log-level loud":           "--log-level (smeshery.log-level)",
		"--log-encoder xml":          "--log-encoder",
		"--smeshing-opts-numunits 0": "--smeshing-opts-numunits",
		"--coinbase banana":          "--smeshing-coinbase",
		"--preset moon":              "preset moon is not registered",
		"--genesis-time yesterday":   `"--genesis-time" flag`,
		"--genesis-time 1020-01-01T00:00:00Z": "--genesis-time (genesis.genesis-time): " +
			"1020-01-01T00:00:00Z is in the past",
		"--genesis-time 2999-01-01T00:00:00Z": "--genesis-time (genesis.genesis-time): " +
			"2999-01-01T00:00:00Z is more than 24h0m0s away",
		"--genesis-extra-data=":  "--genesis-extra-data",
		"--smeshing-start=false": "--smeshing-start=false",
		"--database nonsense":    "--database (smeshery.database)",
		"--nats nonsense":        "--nats (smeshery.nats)",
		"--target gossip":        "--target",
		"--config nowhere.json":  "nowhere.json: no such file",
		"--colour blue":          "unknown flag: --colour",
	} {
		t.Run(args, func(t *testing.T) {
			stderr := refused(t, append([]string{"--data-dir", dir}, strings.Fields(args)...)...)
			require.Contains(t, stderr, want, args)
			require.Empty(t, filesIn(t, dir), "%s: nothing must be written", args)
		})
	}
	require.Contains(t, refused(t, "--data-dir", "/proc/none"), "--data-dir: ")
}

func TestStandalone_RefusesPortsInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = l.Close() }()
	for _, flag := range []string{
		"grpc-public-listener", "grpc-private-listener", "grpc-json-listener", "poet-listener", "metrics-listener",
	} {
		dir := filepath.Join(t.TempDir(), "net")
		stderr := refused(t, "--data-dir", dir, "--"+flag, l.Addr().String())
		require.Contains(t, stderr, "--"+flag)
		require.Contains(t, stderr, "address already in use; use another address")
		require.Empty(t, filesIn(t, dir), "no network must be created")
	}
}

func TestStatus_ShowsWhyTheNodeHasExited(t *testing.T) {
	dir := t.TempDir()
	status := func() string { return commandsOf(t, "-d", dir)(exitError, "status") }
	require.NoError(t, os.WriteFile(filepath.Join(dir, "network.json"), []byte("half a file"), 0o600))
	require.NotContains(t, status(), "exited")

	require.Contains(t, refused(t, "--data-dir", dir), "network.json")
	require.Regexp(t, `its last process exited at .*network\.json`, status())

	require.Contains(t, refused(t, "--data-dir", dir, "--config", "absent.json"), "absent.json")
	require.Contains(t, status(), "absent.json")
}

func TestStandalone_RefusesForeignDirectoryAndExposedKey(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "genesis.json"), []byte("{}"), 0o600))
	require.Contains(t, refused(t, "--data-dir", dir), "belongs to another node or to a replay")
	require.Equal(t, []string{"genesis.json"}, filesIn(t, dir))

	dir = filepath.Join(t.TempDir(), "net")
	keys := filepath.Join(dir, "identities")
	require.NoError(t, os.MkdirAll(keys, 0o700))
	exposed := filepath.Join(keys, "a.key")
	//nolint:gosec // the mode under test
	require.NoError(t, os.WriteFile(exposed, []byte(strings.Repeat("ab", 64)), 0o644))
	stderr := refused(t, "--data-dir", dir)
	require.Contains(t, stderr, exposed)
	require.Contains(t, stderr, "chmod 600")
	require.Equal(t, []string{"identities"}, filesIn(t, dir))
}
