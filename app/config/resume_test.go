package config

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// mainnetEpoch returns a time in the middle of an epoch of mainnet.
func mainnetEpoch(epoch int) time.Time {
	return time.Date(2023, 7, 14, 8, 0, 0, 0, time.UTC).AddDate(0, 0, 14*epoch+7)
}

func operatorCase(t *testing.T, name string) string {
	raw, err := os.ReadFile("../../testdata/operators/" + name + ".json")
	require.NoError(t, err)
	return string(raw)
}

func save(t *testing.T, c *Config) []byte {
	raw, err := c.SaveNetwork()
	require.NoError(t, err)
	return raw
}

// Nothing that the data directory saved shows in the result, in either direction.
func TestResume_AcceptsWhatLeavesHistoryAlone(t *testing.T) {
	for _, file := range []string{
		operatorCase(t, "community-poet"), operatorCase(t, "post-k3"),
		operatorCase(t, "private-node"), operatorCase(t, "scheduled-upgrade"),
		`{"main":{"atx-versions":{"0":1,"91":2}}}`,
		`{"hare3":{"disable-layer":400000},"hare4":{"enable":true,"enable-layer":400000,"committee":70,"leaders":7}}`,
		`{"tortoise":{"minimalactivesetweight":[{"epoch":0,"weight":1000000},{"epoch":91,"weight":5}]}}`,
		`{"main":{"txs-per-proposal":9},"hare3":{"round-duration":"11s"},"beacon":{"beacon-rounds-number":3}}`,
	} {
		plain, changed := resolve(t, `{}`), resolve(t, file)
		for _, c := range [][2]*Config{{plain, changed}, {changed, plain}, {changed, changed}} {
			resumed, err := c[1].Resume(save(t, c[0]), mainnetEpoch(90))
			require.NoError(t, err, file)
			require.Equal(t, c[1].Settings, resumed.Settings, file)
			require.NoError(t, resumed.Check(), file)
		}
	}
}

func TestResume_RefusesWhatReinterpretsHistory(t *testing.T) {
	saved := save(t, resolve(t, `{}`))
	for file, message := range map[string]string{
		`{"main":{"tick-size":5}}`:          "(main.tick-size): 5, but the data directory's network has 9331200",
		`{"post":{"post-k2":5}}`:            "(post.post-k2): 5, but",
		`{"genesis":{"accounts":{"a":1}}}`:  "(genesis.accounts): ",
		`{"preset":"testnet"}`:              `(preset): "testnet", but`,
		`{"main":{"standalone":true}}`:      "belongs to a network with peers",
		`{"hare3":{"committee":7}}`:         "hare3.committee: layer 35117 has already passed",
		`{"hare3":{"disable-layer":40000}}`: "layer 40000 has already passed with hare3 with a committee of 400",
		`{"hare4":{"enable":true}}`:         "layer 0 has already passed with no hare4",
		`{"main":{"atx-versions":{"90":2}}}`: "main.atx-versions: epoch 90 has already passed with ATX version 1, " +
			"and cannot change to ATX version 2; the data directory has null; schedule changes after epoch 90",
		`{"hare3":{"committeeupgrade":{"layer":400000}}}`:                   "layer 105720 has already passed",
		`{"tortoise":{"minimalactivesetweight":[{"epoch":91,"weight":5}]}}`: "epoch 0 has already passed",
	} {
		_, err := resolve(t, file).Resume(saved, mainnetEpoch(90))
		require.ErrorAs(t, err, new(Problems), file)
		require.ErrorContains(t, err, message)
	}
	_, err := resolve(t, `{}`).Resume([]byte("{}"), mainnetEpoch(90))
	require.ErrorContains(t, err, "missing")
}

// The saved file is from an earlier release, whose preset differs from this one's.
func TestResume_AfterThePresetChanged(t *testing.T) {
	earlier := resolve(t, `{}`)
	earlier.Hare3.CommitteeUpgrade = nil // it is at layer 105720, in epoch 26
	resumed, err := resolve(t, `{}`).Resume(save(t, earlier), mainnetEpoch(25))
	require.NoError(t, err)
	require.Equal(t, &Upgrade{Layer: 105720, Size: 50}, resumed.Hare3.CommitteeUpgrade)
	require.Contains(t, resumed.Notes()[0], "hare3.committeeupgrade: the schedule changes from null to ")
	_, err = resolve(t, `{}`).Resume(save(t, earlier), mainnetEpoch(26))
	require.ErrorContains(t, err, "layer 105720 has already passed", "the node has missed the upgrade")

	earlier = resolve(t, `{}`)
	earlier.Main.BlockGasLimit = 5
	_, err = resolve(t, `{}`).Resume(save(t, earlier), mainnetEpoch(25))
	require.ErrorContains(t, err,
		"the preset has 100107000, but the history in the data directory was validated with 5")
}

func TestResume_PrivateNetworkNeedsNoFlags(t *testing.T) {
	genesis := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	const file = `{"preset":"fastnet","main":{"standalone":true,"atx-versions":{"2":2}},"post":{"post-k3":3},
		"hare3":{"committee":30,"leaders":3,"disable-layer":900}}`
	first := resolve(t, file, "--data-dir", "/d", "--layer-duration", "20s", "--cycle-gap", "25s",
		"--genesis-time", genesis.Format(time.RFC3339), "--coinbase", "me")
	again, err := resolve(t, `{}`, "--data-dir", "/d").Resume(save(t, first), genesis.Add(time.Hour))
	require.NoError(t, err)
	expected := first.Settings
	expected.Post.K3, expected.Hare3.DisableLayer = 1, 1<<32-1 // a local choice, and an upgrade in the future
	require.Equal(t, expected, again.Settings)

	again, err = resolve(t, `{}`, "--cycle-gap", "20s", "--coinbase", "you").Resume(save(t, first), genesis)
	require.NoError(t, err)
	require.Equal(t, 20*time.Second, again.Poet.CycleGap)
	require.Equal(t, "you", again.Smeshing.Coinbase)

	_, err = resolve(t, `{"main":{"atx-versions":{"3":2}}}`).Resume(save(t, first), genesis.Add(time.Hour))
	require.ErrorContains(t, err, "epoch 2 has already passed with ATX version 2")
}

// A file with the schedule of an older release would make the node miss an upgrade.
func TestNotes_ReportOverriddenSchedule(t *testing.T) {
	require.Equal(t, []string{"main.atx-versions overrides the network's schedule in this release"},
		resolve(t, operatorCase(t, "scheduled-upgrade")).Notes())
	require.Empty(t, resolve(t, operatorCase(t, "scheduled-upgrade"), "--preset", "fastnet").Notes())
}

func TestSchedules_CoverTheScheduledSettings(t *testing.T) {
	var expected, got []string
	for _, s := range table() {
		if s.Kind == Scheduled {
			expected = append(expected, s.Path)
		}
	}
	for _, s := range schedules() {
		got = append(got, s.paths...)
	}
	require.ElementsMatch(t, expected, got)
}

func TestResume_MainnetWithAndWithoutItsName(t *testing.T) {
	plain, named := resolve(t, `{}`), resolve(t, `{}`, "--preset", "mainnet")
	require.Equal(t, save(t, plain), save(t, named))
	resumed, err := named.Resume(save(t, plain), mainnetEpoch(90))
	require.NoError(t, err)
	require.Equal(t, plain.Settings, resumed.Settings)
}

func TestResume_OtherNetworkIsOneProblem(t *testing.T) {
	other := resolve(t, `{"main":{"tick-size":5},"post":{"post-k2":5}}`, "--genesis-extra-data=demo")
	_, err := other.Resume(save(t, resolve(t, `{}`)), mainnetEpoch(90))
	require.Len(t, err, 1)
	require.ErrorContains(t, err, `not to "demo"`)
}
