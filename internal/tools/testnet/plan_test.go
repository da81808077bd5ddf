package testnet

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func loadPlan(t *testing.T, dir, settings string) (*Plan, error) {
	config := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(config, []byte(settings), 0o600))
	return LoadPlan(t.Context(), dir, Options{Preset: "fastnet", HRP: "stest", Nodes: 2, Identities: 1, Config: config})
}

// A new network from a checkpoint begins at its layer, and has beacons until its identities make them.
func TestPlan_FromACheckpoint(t *testing.T) {
	dir := t.TempDir()
	_, err := loadPlan(t, dir, `{"recovery": {"recovery-lair": 1001}}`)
	require.ErrorContains(t, err, "recovery-lair")

	before := time.Now().Add(-time.Second)
	p, err := loadPlan(t, dir, `{"recovery": {"recovery-uri": "http://127.0.0.1/snapshot", "recovery-layer": 1001}}`)
	require.NoError(t, err)
	d, err := (&Network{Plan: p}).newDocuments()
	require.NoError(t, err)
	require.WithinRange(t, d.params.Clock().Start(1001).Add(-genesisDelay), before, time.Now())
	require.Equal(t, []wire.EpochID{250, 253}, []wire.EpochID{d.first(), d.last})
}
