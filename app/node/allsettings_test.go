//go:build !race

// These tests start no goroutine, and would compute for minutes under the race detector.

package node

import (
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
)

func TestSettings_PrintedAndFedBackChangeNothing(t *testing.T) {
	needs.Time(t)
	inputs := map[string]config.Input{
		"standalone command": {Preset: "standalone", Standalone: true},
		"standalone fastnet": {Preset: "standalone", Standalone: true, Args: []string{"--preset", "fastnet"}},
		"flags": {Args: []string{
			"--listen", "/ip4/0.0.0.0/tcp/1", "--bootnodes", "x,y", "--metrics", "--data-dir", "here",
			"--beacon-q", "1", "--grpc-tls-services", "node", "--smeshing-opts-verifying-workers", "0",
		}},
		"one server": file{"fetch.servers": file{"ax/1": file{"interval": "2s", "queue": 3, "requests": 1}}}.input(t),
		"mainnet":    {},
	}
	for _, name := range config.Presets() {
		inputs[name] = config.Input{Args: []string{"--preset", name}}
	}
	cases, err := filepath.Glob("../../testdata/operators/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, path := range cases {
		inputs[filepath.Base(path)] = config.Input{Path: path}
	}
	for name, in := range inputs {
		t.Run(name, func(t *testing.T) {
			first := configure(t, in)
			printed, err := first.Settings.Export()
			require.NoError(t, err)
			second := configure(t, config.Input{File: printed})
			require.Equal(t, effect(first), effect(second))
			again, err := second.Settings.Export()
			require.NoError(t, err)
			require.Equal(t, string(printed), string(again))
			require.Subset(t, first.Settings.Ignored(), second.Settings.Ignored())
		})
	}
}

func TestSettings_ReachAServiceOrAreReported(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	local := keyfile.Identity{Name: keyfile.LocalName, Key: signing.NewKey([32]byte{1})}
	require.NoError(t, keyfile.Store(filepath.Join(dir, keyfile.Dir), local))
	bases := []struct {
		network string
		file    file
	}{
		{"mainnet", file{"main.data-folder": dir}},
		{"standalone", file{"main.data-folder": dir, "preset": "standalone"}},
		{"mainnet", file{ // with the features that are off by default
			"main.data-folder": dir, "main.metrics": true, "recovery.recovery-uri": "http://there.example",
			"p2p.disable-resource-manager": false, "p2p.relay-server.enable": true, "smeshery.poet-listener": ":7",
			"smeshery.worker-listener": ":8", "main.pprof-server": true,
		}},
	}
	before := make([][]any, len(bases))
	for i, base := range bases {
		before[i] = effect(configure(t, base.file.input(t)))
	}
	refused := []string{
		"main.poet-server",
		"smeshing.smeshing-opts.smeshing-opts-scrypt.p", "smeshing.smeshing-opts.smeshing-opts-scrypt.r",
	}
	for _, s := range config.Table() {
		if slices.Contains(refused, s.Path) {
			settings, _, err := config.Resolve(file{s.Path: 7}.input(t))
			if err == nil {
				err = Check(settings)
			}
			require.Error(t, err, s.Path)
			continue
		}
		applied := false
		for i, base := range bases {
			changed := maps.Clone(base.file)
			changed[s.Path] = otherValue(t, s, base.network)
			if changed[s.Path] == base.file[s.Path] {
				continue
			}
			cfg := configure(t, changed.input(t))
			reaches := !reflect.DeepEqual(before[i], effect(cfg))
			reported := slices.Contains(cfg.Settings.Ignored(), s.Path)
			if !reaches && !reported {
				t.Errorf("%s is silently ignored in %v", s.Path, base.file)
			}
			if reaches && s.Kind == config.Unused {
				t.Errorf("%s is said to have no effect, but has one", s.Path)
			}
			applied = applied || reaches && !reported
		}
		if !applied && s.Kind != config.Unused {
			t.Errorf("%s never reaches a service", s.Path)
		}
	}
}
