package datadir_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/signing"
)

func resolve(t *testing.T, dir string, args ...string) *config.Config {
	t.Helper()
	c, _, err := config.Resolve(config.Input{
		Preset: "standalone", Optional: true, Args: append([]string{"--data-dir", dir}, args...),
	})
	require.NoError(t, err)
	return c
}

var now = time.Date(2030, 5, 6, 7, 8, 9, 10, time.UTC)

func prepare(t *testing.T, dir string, args ...string) *datadir.Dir {
	t.Helper()
	d, err := datadir.Prepare(resolve(t, dir, args...), now, rand.Reader)
	require.NoError(t, err)
	d.Close()
	return d
}

func TestPrepare_SecondStartResumes(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	first := prepare(t, dir, "--identities", "3", "--layers-per-epoch", "12")
	require.True(t, first.New)
	require.Len(t, first.Identities, 3)
	require.Equal(t, now.Add(9*time.Second).Truncate(time.Second).Add(time.Second), first.Config.Genesis.Time)
	secrets, err := datadir.OpenWallet(first.Wallet, "")
	require.NoError(t, err)
	account, err := secrets.Accounts[0].Address()
	require.NoError(t, err)
	require.Equal(t, account, first.Coinbase)
	for _, name := range []string{"wallet.json", "network.json", "identities/local.key", "identities/c.key"} {
		st, err := os.Stat(filepath.Join(dir, name))
		require.NoError(t, err)
		require.EqualValues(t, 0o600, st.Mode().Perm(), name)
	}

	again := prepare(t, dir)
	require.False(t, again.New)
	require.Equal(t, first.Coinbase, again.Coinbase)
	require.Equal(t, first.Config.Genesis.Time, again.Config.Genesis.Time)
	require.EqualValues(t, 12, again.Config.Main.LayersPerEpoch)
	require.Equal(t, first.Identities, again.Identities)
	more := prepare(t, dir, "--identities", "5")
	require.Len(t, more.Identities, 5)
	require.Equal(t, more.Identities, prepare(t, dir, "--identities", "4").Identities, "none is removed")

	refused := func(text string, args ...string) {
		t.Helper()
		_, err := datadir.Prepare(resolve(t, dir, args...), now, rand.Reader)
		require.ErrorContains(t, err, text)
	}
	refused("--layers-per-epoch (main.layers-per-epoch): 13, but", "--layers-per-epoch", "13")
	refused("--preset (preset): ", "--preset", "fastnet")
	require.NoError(t, os.Chmod(filepath.Join(dir, "identities/local.key"), 0o644))
	refused("chmod 600")
}

func TestPrepare_AcceptsTheTimeOfTheCommandAsGenesis(t *testing.T) {
	settings := resolve(t, t.TempDir(), "--genesis-time", "2030-05-06T07:08:00Z", "--genesis-extra-data", "shared")
	dir, err := datadir.Prepare(settings, now, rand.Reader)
	require.NoError(t, err)
	defer dir.Close()
	require.True(t, dir.Config.Genesis.Time.Before(now))
}

func TestPrepare_AcceptsAStandaloneGenesisOfYearsAgo(t *testing.T) {
	dir, err := datadir.Prepare(resolve(t, t.TempDir(), "--genesis-time", "2023-06-08T05:30:00Z"), now, rand.Reader)
	require.NoError(t, err)
	defer dir.Close()
	require.Equal(t, 2023, dir.Config.Genesis.Time.Year())
}

func TestPrepare_ChecksNewNetworkBeforeWriting(t *testing.T) {
	dir := t.TempDir()
	for text, args := range map[string][]string{
		"--genesis-time (genesis.genesis-time): 2030-05-06T06:58:09Z is in the past": {
			"--genesis-time", "2030-05-06T06:58:09Z", "--genesis-extra-data", "shared",
		},
		"is more than 24h0m0s away":           {"--genesis-time", "2031-05-06T07:08:09Z"},
		"--cycle-gap (poet.cycle-gap)":        {"--cycle-gap", "1m"},
		"--identities (smeshery.identities):": {"--identities", "0"},
		"--smeshing-coinbase (smeshing":       {"--coinbase", "sm1qqqqqqz9rf583slhn38g6q6a562ctltv9fv5w8q2gdz9k"},
		"hare terminates later":               {"--layer-duration", "1s", "--layers-per-epoch", "80"},
	} {
		_, err := datadir.Prepare(resolve(t, dir, args...), now, rand.Reader)
		require.ErrorContains(t, err, text)
	}
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 1) // the lock
	require.NoError(t, os.WriteFile(filepath.Join(dir, "genesis.json"), []byte("{}"), 0o600))
	_, err = datadir.Prepare(resolve(t, dir), now, rand.Reader)
	require.ErrorContains(t, err, "belongs to another node or to a replay")
}

// With a checkpoint, a new directory joins a network whose genesis has passed.
func TestPrepare_JoinsNetwork(t *testing.T) {
	join := func(args ...string) (*datadir.Dir, error) {
		c, _, err := config.Resolve(config.Input{
			Preset: "fastnet", Optional: true, Args: append([]string{"--data-dir", t.TempDir()}, args...),
		})
		require.NoError(t, err)
		return datadir.Prepare(c, now, rand.Reader)
	}
	_, err := join()
	require.ErrorContains(t, err, "--genesis-time (genesis.genesis-time): missing: it identifies the network")
	began := now.Add(-time.Hour).UTC().Truncate(time.Second)
	d, err := join("--genesis-time", began.Format(time.RFC3339))
	require.NoError(t, err)
	defer d.Close()
	require.Equal(t, began, d.Config.Genesis.Time)
}

func TestPrepare_NetworkFromCheckpoint(t *testing.T) {
	dir := t.TempDir()
	restore := []string{"--recovery-uri", "http://127.0.0.1:1/snapshot-100", "--recovery-layer", "110"}
	_, err := datadir.Prepare(resolve(t, dir, restore...), now, rand.Reader)
	require.ErrorContains(t, err,
		"--genesis-time (genesis.genesis-time): missing: a checkpoint does not include the genesis time")
	began := now.Add(-time.Hour).UTC().Truncate(time.Second)
	first := prepare(t, dir, append(restore, "--genesis-time", began.Format(time.RFC3339))...)
	require.True(t, first.New)
	require.Equal(t, began, first.Config.Genesis.Time)
	require.Equal(t, began, prepare(t, dir).Config.Genesis.Time)

	// The genesis time may also come from another node's file.
	other := t.TempDir()
	raw, err := os.ReadFile(filepath.Join(dir, "network.json"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(other, "network.json"), raw, 0o600))
	copied := prepare(t, other, restore...)
	require.Equal(t, began, copied.Config.Genesis.Time)
	require.NotEqual(t, first.Identities, copied.Identities)
}

// What counts as passed is what the node may have seen, not what the clock shows.
func TestPrepare_UpgradeWhileStopped(t *testing.T) {
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), "upgrade.json")
	start := func(epoch int) error {
		upgrade := fmt.Appendf(nil, `{"main":{"atx-versions":{"%d":2}}}`, epoch)
		require.NoError(t, os.WriteFile(file, upgrade, 0o600))
		d, err := datadir.Prepare(resolve(t, dir, "-c", file), now.Add(time.Hour), rand.Reader)
		if err == nil {
			d.Close()
		}
		return err
	}
	first := prepare(t, dir)
	require.ErrorContains(t, start(5), "epoch 5 has already passed", "after a crash, the node may have run until now")
	require.NoError(t, first.MarkStopped(now.Add(3*time.Minute)))
	require.ErrorContains(t, start(2), "epoch 2 has already passed")
	require.NoError(t, start(5))
	require.ErrorContains(t, start(6), "epoch 5 has already passed", "the node has started again")
}

func TestPrepare_PrintedConfigurationChangesNothing(t *testing.T) {
	dir := t.TempDir()
	printed, err := resolve(t, dir).Export()
	require.NoError(t, err)
	var starts []*datadir.Dir
	for range 2 {
		cfg, _, err := config.Resolve(config.Input{File: printed})
		require.NoError(t, err)
		d, err := datadir.Prepare(cfg, now, rand.Reader)
		require.NoError(t, err)
		d.Close()
		require.NotEmpty(t, d.Wallet)
		require.True(t, d.Config.Genesis.Time.After(now))
		starts = append(starts, d)
	}
	require.Equal(t, starts[0].Config.Settings, starts[1].Config.Settings)
	require.Equal(t, starts[0].Config.Settings, prepare(t, dir).Config.Settings)
}

func TestPrepare_LocksDirectory(t *testing.T) {
	dir := t.TempDir()
	d, err := datadir.Prepare(resolve(t, dir), now, rand.Reader)
	require.NoError(t, err)
	defer d.Close()
	_, err = datadir.Prepare(resolve(t, dir), now, rand.Reader)
	require.ErrorIs(t, err, datadir.ErrInUse)
}

// A start as root would leave files that the directory's owner cannot read.
func TestPrepare_RefusesRootInDirectoryOfOtherUser(t *testing.T) {
	needs.Root(t)
	dir := t.TempDir()
	require.NoError(t, os.Chown(dir, 1, 1))
	_, err := datadir.Prepare(resolve(t, dir), now, rand.Reader)
	require.ErrorContains(t, err, "run this as that user")
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestPrepare_FilesOfAnotherUser(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root reads everything")
	}
	dir := t.TempDir()
	prepare(t, dir)
	require.NoError(t, os.Chmod(filepath.Join(dir, datadir.NetworkFile), 0))
	_, err := datadir.Prepare(resolve(t, dir), now, rand.Reader)
	require.ErrorContains(t, err, "sudo chown -R")
}

func TestPrepare_AfterInterruptedFirstStart(t *testing.T) {
	dir := t.TempDir()
	first := prepare(t, dir)
	require.NoError(t, os.Remove(filepath.Join(dir, "network.json")))
	again := prepare(t, dir)
	require.True(t, again.New)
	require.Equal(t, first.Coinbase, again.Coinbase)
	require.Equal(t, first.Identities, again.Identities)
}

func TestPrepare_ConfiguredCoinbaseNeedsNoWallet(t *testing.T) {
	other := prepare(t, t.TempDir())
	coinbase := other.Config.Smeshing.Coinbase
	d := prepare(t, t.TempDir(), "--coinbase", coinbase)
	require.Equal(t, other.Coinbase, d.Coinbase)
	require.Empty(t, d.Wallet)
	require.NoFileExists(t, d.In(datadir.WalletFile))
	require.Error(t, datadir.SaveWallet(other.Wallet, nil, "", now, rand.Reader), "never overwritten")
}

func TestNewNames_SkipsUsed(t *testing.T) {
	names := datadir.NewNames(nil, 703)
	for i, want := range map[int]string{
		0: "a.key", 25: "z.key", 26: "aa.key", 51: "az.key", 52: "ba.key", 701: "zz.key", 702: "aaa.key",
	} {
		require.Equal(t, want, names[i])
	}
	require.Equal(t, []string{"b.key", "d.key"},
		datadir.NewNames([]keyfile.Identity{{Name: "c.key"}, {Name: keyfile.LocalName}}, 2))
}

// Key files from before the first one was named local.key are not renamed.
func TestPrepare_DoesNotRenameKeyFiles(t *testing.T) {
	dir := t.TempDir()
	old := keyfile.Identity{Name: "a.key", Key: signing.NewKey([32]byte{1})}
	require.NoError(t, keyfile.Store(filepath.Join(dir, keyfile.Dir), old))
	d := prepare(t, dir, "--identities", "2")
	require.Equal(t, old, d.Identities[0])
	require.Equal(t, "b.key", d.Identities[1].Name)
}

func TestSeed_IsGeneratedOnce(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	seeds := make([][]byte, 8)
	var group sync.WaitGroup
	for i := range seeds {
		group.Go(func() { seeds[i], _ = datadir.Seed(dir, rand.Reader) })
	}
	group.Wait()
	require.Len(t, seeds[0], 32)
	for _, s := range seeds {
		require.Equal(t, seeds[0], s)
	}
	st, err := os.Stat(filepath.Join(dir, "seed"))
	require.NoError(t, err)
	require.EqualValues(t, 0o600, st.Mode().Perm())
	other, err := datadir.Seed(t.TempDir(), rand.Reader)
	require.NoError(t, err)
	require.NotEqual(t, seeds[0], other)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "seed"), []byte("abc\n"), 0o600))
	_, err = datadir.Seed(dir, rand.Reader)
	require.ErrorContains(t, err, "remove it to generate a new one")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "seed"), make([]byte, 65), 0o600))
	_, err = datadir.Seed(dir, rand.Reader)
	require.NoError(t, err, "a zeroed file is replaced")
}

func TestToken_IsPrivate(t *testing.T) {
	dir := t.TempDir()
	token, err := datadir.Token(dir, rand.Reader)
	require.NoError(t, err)
	path := filepath.Join(dir, datadir.TokenFile)
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, token+"\n", string(raw))
	again, err := datadir.Token(dir, rand.Reader)
	require.NoError(t, err)
	require.Equal(t, token, again)
	require.NoError(t, os.Chmod(path, 0o640)) //nolint:gosec // the mode under test
	_, err = datadir.Token(dir, rand.Reader)
	require.ErrorContains(t, err, "open to other users")
}

// The next start after a full disk continues with the same keys.
func TestPrepare_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 1)
	dir := filepath.Join(disk.Dir, "data")
	first := prepare(t, dir, "--identities", "2")
	disk.Fill()
	_, err := datadir.Prepare(resolve(t, dir, "--identities", "4"), now, rand.Reader)
	require.ErrorIs(t, err, unix.ENOSPC)
	disk.Free()
	again := prepare(t, dir)
	require.Equal(t, first.Identities, again.Identities)
	require.Len(t, prepare(t, dir, "--identities", "4").Identities, 4)
}

func TestPrepare_NodeWithPeersGetsNoWallet(t *testing.T) {
	dir := t.TempDir()
	d := prepare(t, dir, "--preset", "testnet")
	require.Empty(t, d.Config.Smeshing.Coinbase)
	_, err := datadir.Prepare(resolve(t, dir, "--smeshing-start"), now, rand.Reader)
	require.ErrorContains(t, err, "smeshing.smeshing-coinbase")
	require.NoFileExists(t, d.In(datadir.WalletFile))

	const coinbase = "stest1qqqqqqxq3nddx2xwn4xv3g2d528y47386lpjd8qk344s7"
	prepare(t, dir, "--smeshing-start", "--coinbase", coinbase)
	require.Equal(t, coinbase, prepare(t, dir, "--smeshing-start").Config.Smeshing.Coinbase)
}
