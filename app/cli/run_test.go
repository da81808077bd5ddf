package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// deploy/helm starts a PoET with its own servers.
func TestRun_NamesWhatItsServicesLack(t *testing.T) {
	for flags, expected := range map[string]string{
		"--target=poet": "--poet-listener is missing",
		"--target=poet --poet-listener=127.0.0.1:0":  "--genesis-time is missing",
		"--target=poet --nats=nats://127.0.0.1:1":    "--database is missing",
		"--target=poet --database=postgres://a/b":    "--nats is missing",
		"--target=poet,state --poet-listener=:10010": "--nats is missing",
		"--target=post-worker --nats=nats://a:1":     "only runs alongside activation",
	} {
		out := new(output)
		args := append([]string{"run", "--preset=fastnet", "--data-dir", t.TempDir()}, strings.Fields(flags)...)
		require.NotEqual(t, exitOK, run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, args), flags)
		require.Contains(t, out.String(), expected, flags)
	}
}

func TestRun_RefusesThePublicServersForAnotherNetwork(t *testing.T) {
	for _, preset := range []string{"mainnet", "testnet"} {
		dir := t.TempDir()
		file, command := member(t, dir, preset, "demo"), commandsOf(t, "-d", dir)
		before := logged(t, dir+"/network.json")
		require.Contains(t, command(exitError, "config", "check"), "pass --network")
		require.Contains(t, command(exitError, "run"), "pass --network")
		require.Equal(t, before, logged(t, dir+"/network.json"))
		command(exitOK, "config", "check", "-c", file)
		command(exitOK, "config", "check", "--bootstrap-url=", "--bootnodes=",
			`--poet-servers=[{"address":"https://poet.example"}]`)
		commandsOf(t, "-d", t.TempDir())(exitOK, "config", "check", "-p", preset)
	}
	dir := t.TempDir()
	member(t, dir, "fastnet", "demo")
	commandsOf(t)(exitOK, "config", "check", "-d", dir)
}

func TestConfigCheck_AllowsMissingFilesOnlyIfAsked(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	command := commandsOf(t, "-d", t.TempDir(), "-p", "testnet")
	for _, flag := range []string{"--nats-tls-ca-cert", "--webhook-url-file"} {
		require.Contains(t, command(exitError, "config", "check", flag, missing), missing)
		command(exitOK, "config", "check", "--allow-missing-files", flag, missing)
		command(exitError, "config", "check", "--allow-missing-files", flag, "run_test.go")
	}
}
