package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

func createdConfig(t *testing.T, dir string) *config.Config {
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(dir, "config.json")})
	require.NoError(t, err)
	return cfg
}

func TestNetworkCreate_TakesFlags(t *testing.T) {
	create := func(flags string) (dir, output string, code int) {
		var out bytes.Buffer
		dir = filepath.Join(t.TempDir(), "net")
		args := append([]string{"network", "create", "--out", dir}, strings.Fields(flags)...)
		code = run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out}, args)
		return dir, out.String(), code
	}
	account, key := address.Text("demo", wire.Address{9: 1}), strings.Repeat("ab", 32)
	dir, out, code := create("--name demo --hrp demo --layer-duration 1m --layers-per-epoch 60 --unit-size 1MiB " +
		"--test --min-units 1 --genesis-time 2100-01-02T03:04:05Z --host net.example --bootnodes 2 --certifier " +
		"--poet name=late,phase-shift=10m --account " + account + "=1.5SMH --vault keys=" + key +
		",amount=7smidge,end=9")
	require.Zero(t, code, out)
	require.Contains(t, out, "2.500000007 SMH in 2 accounts and 1 vault")
	cfg := createdConfig(t, dir)
	require.EqualValues(t, 1<<16, cfg.Post.LabelsPerUnit)
	require.Contains(t, cfg.P2P.Bootnodes[1], "/dns4/net.example/tcp/7514/p2p/")
	require.False(t, cfg.P2P.PrivateNetwork)

	for flags, expected := range map[string]string{
		"":                                                 "--name is required",
		"--name a --from-checkpoint=":                      "--from-checkpoint is empty",
		"--name a --unit-size 100":                         "multiple of 16",
		"--name a --disk-size large":                       "such as 20TB",
		"--name a --disk-size 20,5TB":                      "ambiguous",
		"--name a --disk-size 20":                          "the smallest identity needs",
		"--name a --genesis-time tomorrow":                 "expected a time",
		"--name a --vault amount=1,end=2":                  "has no unit",
		"--name a --account a=1":                           "has no unit",
		"--name a --vault amount=1SMH,end=2":               "keys= is missing",
		"--name a --poet name=b,phase=1h":                  `"phase" is unknown`,
		"--name a --layers-per-epoch 6":                    "proofs do not fit in the cycle gap",
		"--name a --preset standalone":                     "no other members",
		"--name a --from-checkpoint x --layer-duration 1m": "--layer-duration: this cannot change in a restart",
	} {
		dir, out, code := create(flags)
		require.Equal(t, exitError, code, flags)
		require.Contains(t, out, expected)
		require.NoDirExists(t, dir)
	}
}

func TestNetworkCreate_AsksUntilTheRepliesWork(t *testing.T) {
	needs.Time(t)
	var out bytes.Buffer
	dir := filepath.Join(t.TempDir(), "net")
	args := []string{"network", "create", "--out", dir, "--host", "10.0.0.1"}
	account := address.Text("sm", wire.Address{9: 1})
	replies := []string{
		"", "Demo", "demo", "", // the name three times, the preset
		"2h", "soon", "1m", "", "", "30", "", // the genesis, the layer twice, the unit, the disk, the epoch, the gap
		account + "=2SMH", "", "", // accounts, vaults
		"", "", "1MiB", "", "", "", // a unit of 64 GiB does not fit
	}
	in := strings.NewReader(strings.Join(replies, "\n") + "\n")
	require.Equal(t, exitOK, run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out, Keyboard: in}, args), &out)
	require.Contains(t, out.String(), "proofs do not fit in the cycle gap")
	require.Contains(t, out.String(), "Layers per epoch [16384]: ")
	require.Contains(t, out.String(), "Layers per epoch [30]: ")
	cfg := createdConfig(t, dir)
	require.Equal(t, time.Minute, cfg.Main.LayerDuration)
	require.Equal(t, config.Accounts{account: 2e9}, cfg.Genesis.Accounts)
}
