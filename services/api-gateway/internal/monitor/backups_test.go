package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// addKey adds a key that is loaded and backed up.
func (r *farmRows) addKey(id wire.NodeID) {
	r.keys[id] = true
	if r.keyCopies.Loaded == nil {
		r.keyCopies = activation.KeyCopies{Replicas: 1, Loaded: make(map[wire.NodeID]uint32)}
	}
	r.keyCopies.Loaded[id] = 1
	r.backups = append(r.backups, activation.BackupResult{Ended: r.now, Identities: []wire.NodeID{id}})
}

func TestBackups_CountKeysByTheirIDs(t *testing.T) {
	rows := &farmRows{network: new(network.Mainnet()), keys: map[wire.NodeID]bool{{1}: true, {2}: true}}
	require.EqualValues(t, 2, rows.describeBackups().MissingKeys)
	rows.network = new(network.Fastnet())
	require.Nil(t, rows.describeBackups(), "a test network needs no backup")

	rows.backups = []activation.BackupResult{{File: "a.age", Identities: []wire.NodeID{{1}, {3}}}, {Error: "denied"}}
	described := rows.describeBackups()
	require.EqualValues(t, 1, described.Keys)
	require.EqualValues(t, 1, described.MissingKeys)
	require.Equal(t, "a.age", described.File)
	require.Equal(t, "denied", described.Error)
}

func TestBackups_AreNeededInNetworksBasedOnAPreset(t *testing.T) {
	needsBackup := func(p network.Params) bool {
		rows := &farmRows{network: &p, keys: map[wire.NodeID]bool{{1}: true}}
		return rows.describeBackups().GetMissingKeys() == 1
	}
	launched := network.Testnet()
	require.False(t, needsBackup(launched), "the public test network")
	launched.Genesis.ExtraData = "club"
	require.True(t, needsBackup(launched))

	slow := network.Fastnet()
	slow.LayerDuration = 5 * time.Minute
	slow.LayersPerEpoch = 288
	require.True(t, needsBackup(slow))
}

func TestBackups_MissingKeyIsANoticeOnlyWhileBackupsWork(t *testing.T) {
	isNotice := func(results ...activation.BackupResult) bool {
		rows := &farmRows{network: new(network.Mainnet()), keys: map[wire.NodeID]bool{{1}: true}, backups: results}
		view := &FarmView{rows: rows, backup: rows.describeBackups()}
		view.checkBackups()
		return !view.problems[0].NeedsAction
	}
	written := activation.BackupResult{File: "a.age"}
	require.True(t, isNotice(written))
	require.False(t, isNotice(), "the node has no destination")
	require.False(t, isNotice(written, activation.BackupResult{Error: "denied"}))
}

func TestBackups_KeepTheirCountWhileNoProcessReportsKeys(t *testing.T) {
	rows := healthy()
	clear(rows.keys)
	require.EqualValues(t, 2, rows.describeBackups().Keys)
}
