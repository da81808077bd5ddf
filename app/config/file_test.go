package config

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
)

func TestFiles_MeanTheSameInEachFormatAndEncoding(t *testing.T) {
	want := resolve(t, `{"preset":"fastnet"}`, "--genesis-time", "2031-01-01 02:00 +0200",
		"--smeshing-opts-provider", "1", "--accounts", "a=5", "--bootnodes", "x, y")
	require.Equal(t, time.Date(2031, 1, 1, 0, 0, 0, 0, time.UTC), want.Genesis.Time)
	for name, text := range map[string]string{
		"node.json": `{"preset": "fastnet", "p2p": {"bootnodes": "x, y"},
			"genesis": {"genesis-time": "2031-01-01 00:00:00+0000", "accounts": {"a": 5}},
			"smeshing": {"smeshing-opts": {"smeshing-opts-provider": 1}}}`,
		"NODE.YAML": "preset: fastnet\np2p: {bootnodes: [x, y]}\ngenesis:\n  genesis-time: 2031-01-01T00:00:00Z\n" +
			"  accounts: {a: 5}\nsmeshing: {smeshing-opts: {smeshing-opts-provider: 1}}\n",
		"node.toml": "preset = 'fastnet'\np2p.bootnodes = ['x', 'y']\n[genesis]\naccounts.a = 5\n" +
			"genesis-time = 2031-01-01 00:00:00Z\n[smeshing.smeshing-opts]\nsmeshing-opts-provider = 1\n",
	} {
		textfiletest.Each(t, name, text, func(t *testing.T, path string) {
			got, _, err := Resolve(Input{Path: path, Place: recorded})
			require.NoError(t, err)
			require.NoError(t, got.Inexact())
			require.Equal(t, want.Settings, got.Settings)
		})
	}
}

func TestFiles_RefuseWhatHasTwoReadings(t *testing.T) {
	for text, want := range map[string]string{
		`"smeshing": {"smeshing-start": true}`:                  `"smeshing" is repeated from line 1`,
		`"genesis": {"accounts": {"a": 1, "A": 2}}`:             `"genesis.accounts.a" is repeated`,
		`"genesis": {"accounts": {"a": null}}`:                  "a is ambiguous without a value",
		`"genesis": {"accounts": {"a": "01000000000000"}}`:      "for the decimal reading, or 68719476736",
		`"genesis": {"accounts": [{"a": 1}, {"b": 2}]}`:         "only the last item",
		`"genesis": {"genesis-time": "2031-01-01 00:00"}`:       "without a time zone",
		`"main": {"atx-versions": {"010": 2}}`:                  "leading zero",
		`"main": {"atx-versions": {"3": 2, "03": 1}}`:           "an epoch is repeated",
		`"beacon": {"beacon-q": "1/010"}`:                       "leading zero",
		`"smeshery": {"request-timeout": 30}`:                   `"30s" for seconds`,
		`"smeshery": {"poet-schedules": [{"cycle-gap": 3600}]}`: `"3600s" for seconds`,
		`"smeshery": {"rule-versions": "{\"5\":1,\"5\":2}"}`:    `"5" is repeated`,
	} {
		path := textfiletest.Write(t, "node.json", []byte("{\"smeshing\": {},\n"+text+"}"))
		for _, in := range []Input{{Path: path}, {Network: path}} {
			_, _, err := Resolve(in)
			require.ErrorContains(t, err, want)
			require.ErrorContains(t, err, path)
			require.ErrorContains(t, err, "line 2: ")
		}
	}
}

func TestFlagsAndVariables_RefuseWhatHasTwoReadings(t *testing.T) {
	for want, in := range map[string]Input{
		"--accounts: a is repeated":  {Args: []string{"-a", "a=1,b=2", "-a", "a=1"}},
		"--layers-per-epoch: 010 is": {Args: []string{"--layers-per-epoch", "010"}},
		`"address" is repeated`:      {Args: []string{"--poet-servers", `[{"address":"a","address":"b"}]`}},
		"a is repeated":              {Environ: []string{"SMESHERY_GENESIS_ACCOUNTS=a=1,a=2"}},
		"$SMESHERY_MAIN_TICK_SIZE: ": {Environ: []string{"SMESHERY_MAIN_TICK_SIZE=010"}},
		"ends in a carriage return":  {Environ: []string{"SMESHERY_NAME=a\r"}},
	} {
		in.Optional = true
		_, _, err := Resolve(in)
		require.ErrorContains(t, err, want)
	}
}

func TestVariables_SelectAGPUAndOverrideANumber(t *testing.T) {
	c, _, err := Resolve(Input{
		File:    []byte(`{"main":{"tick-size":6}}`),
		Environ: []string{"SMESHERY_MAIN_TICK_SIZE=7", setting(providerPath).Variable() + "=2"},
	})
	require.NoError(t, err)
	require.NoError(t, c.Inexact())
	id, _ := c.Smeshing.Opts.Provider.ID()
	require.EqualValues(t, 2, id)
}
