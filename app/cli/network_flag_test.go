package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNetworkFlag_GivesCommandsTheParameters(t *testing.T) {
	emptyMachine(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "config.json")
	require.NoError(t, os.WriteFile(file, []byte(`{"preset": "fastnet", "main": {"network-hrp": "demo"},
		"genesis": {"genesis-extra-data": "demo", "genesis-time": "2026-01-01T00:00:00Z"},
		"post": {"post-labels-per-unit": 320, "post-k1": 17}}`), 0o600))
	plain := commandsOf(t)
	withNetwork := commandsOf(t, "--network", file)

	data := filepath.Join(dir, "post")
	initialize := []string{"post", "init", "--dir", data, "--num-units", "4", "--commitment", strings.Repeat("ab", 32)}
	require.Contains(t, plain(exitError, initialize...), "--network")
	require.NoDirExists(t, data)
	require.Contains(t, withNetwork(exitOK, initialize...), "4 units of 320 labels")
	require.Contains(t, withNetwork(exitOK, "post", "flags"), "--k1 17 ")

	wallet := filepath.Join(dir, "wallet.json")
	plain(exitOK, "wallet", "create", "--file", wallet, "--password-file", os.DevNull)
	require.Regexp(t, "^demo1", withNetwork(exitOK, "wallet", "address", "--file", wallet))
}
