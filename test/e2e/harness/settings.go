package harness

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// Quick are the parameters of a network with epochs of 24 seconds.
var Quick = map[string]any{
	"main": map[string]any{"layer-duration": "3s", "layers-per-epoch": 8, "atx-grade-delay": "3s"},
	"poet": map[string]any{
		"phase-shift": "12s", "cycle-gap": "9s", "grace-period": "8s",
		"positioning-atx-selection-timeout": "2s", "poet-request-timeout": "6s",
	},
	"hare3": map[string]any{"preround-delay": "700ms", "round-duration": "150ms"},
	"beacon": map[string]any{
		"beacon-grace-period-duration": "2s", "beacon-proposal-duration": "1s",
		"beacon-first-voting-round-duration": "2s",
		"beacon-voting-round-duration":       "1s", "beacon-weak-coin-round-duration": "1s",
	},
}

// The times of a network with the parameters Quick.
const (
	QuickLayer    = 3 * time.Second
	QuickPerEpoch = 8
	// QuickFirst is the first layer with ballots.
	QuickFirst = 2 * QuickPerEpoch
)

// Crowded are the parameters of a network whose nodes share the cores of a machine: as Quick, with
// epochs of 32 seconds and more time for each step.
var Crowded = map[string]any{
	"main": map[string]any{"layer-duration": "4s", "layers-per-epoch": QuickPerEpoch, "atx-grade-delay": "3s"},
	"poet": map[string]any{
		"phase-shift": "20s", "cycle-gap": "15s", "grace-period": "12s",
		"positioning-atx-selection-timeout": "2s", "poet-request-timeout": "6s",
	},
	"hare3":  map[string]any{"preround-delay": "1200ms", "round-duration": "200ms"},
	"beacon": Quick["beacon"],
}

// Unhurried are the parameters of a network with epochs of 24 seconds and few layers, for many nodes
// on a small machine.
var Unhurried = map[string]any{
	"main":   map[string]any{"layer-duration": "6s", "layers-per-epoch": 4, "atx-grade-delay": "3s"},
	"poet":   Quick["poet"],
	"hare3":  map[string]any{"preround-delay": "1500ms", "round-duration": "300ms"},
	"beacon": Quick["beacon"],
}

// ConfigFile returns the path of a new configuration file.
func ConfigFile(t *testing.T, settings map[string]any) string {
	t.Helper()
	raw, err := json.Marshal(settings)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, atomicfile.Replace(path, raw, 0o600))
	return path
}

// Patient are the parameters of a Redundant node. Its layers are the shortest with mainnet's leases, and each step
// towards an ATX has more than a layer. The PoET works for only six seconds of an epoch, which leaves the cores to
// the other processes.
var Patient = map[string]any{
	"main": map[string]any{
		"layer-duration": RedundantLayer.String(), "layers-per-epoch": RedundantPerEpoch, "atx-grade-delay": "1s",
		"tick-size": 1, // hare needs more weight than it has seats
	},
	"poet": map[string]any{
		"phase-shift": "78s", "cycle-gap": "84s", "grace-period": "74s", "positioning-atx-selection-timeout": "10s",
	},
	"hare3":    map[string]any{"preround-delay": "14s", "round-duration": "500ms", "iterations-limit": 3},
	"beacon":   map[string]any{"beacon-rounds-number": 0},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{"smeshing-opts-scrypt": map[string]any{"n": 2}}},
}

// The times and the size of a Redundant node.
const (
	RedundantLayer      = 30 * time.Second
	RedundantPerEpoch   = 3
	RedundantIdentities = 6
)
