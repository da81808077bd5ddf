package storage

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// forEachPlacement runs a test for each way in which an identity needs a disk. Identity 2 starts on old:a.
func forEachPlacement(t *testing.T, cfg Config, test func(t *testing.T, q *testQueue, needDisk func())) {
	for name, needDisk := range map[string]func(*testing.T, *testQueue){
		"new": func(t *testing.T, q *testQueue) { q.submitInit(t, 7, contract.PostInitInput{Units: 1}, time.Time{}) },
		"recovery": func(t *testing.T, q *testQueue) {
			q.mount(t, "old:a", contract.DiskStatus{Error: "dead"})
			require.NoError(t, q.Reinitialize(t.Context(), node(2)))
		},
		"drain": func(t *testing.T, q *testQueue) {
			drain := contract.DrainRequest{Disks: []string{contract.DiskName("old:a")}}
			require.NoError(t, q.Drain(t.Context(), drain))
		},
	} {
		t.Run(name, func(t *testing.T) {
			q := queue(t, cfg)
			q.mount(t, "old:a", contract.DiskStatus{}, data(2))
			q.smeshes(t, 2, 0, false)
			q.exec(t, "UPDATE copies SET preferred = true, has_proved = true")
			test(t, q, func() { needDisk(t, q) })
		})
	}
}

func TestPlacement_WaitsForADataDisk(t *testing.T) {
	forEachPlacement(t, Config{}, func(t *testing.T, q *testQueue, needDisk func()) {
		q.mount(t, "node:post", contract.DiskStatus{FreeForData: 99 * unit, System: true})
		needDisk()
		require.Empty(t, q.changes(t, 1, "node:post"), "although no data disk has free space")
		q.mount(t, "v:c", contract.DiskStatus{FreeForData: unit}, data(9))
		require.Empty(t, q.changes(t, 1, "node:post"))
		require.Len(t, q.changes(t, 1, "v:c"), 1)
	})
}

func TestPlacement_UsesASystemDiskThatIsAloneOrNamed(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "node:post", contract.DiskStatus{FreeForData: 99 * unit, System: true})
	q.submitInit(t, 1, contract.PostInitInput{Units: 1}, time.Time{})
	require.Len(t, q.takeAll(t, contract.PostInit, 1, "node:post"), 1)

	q.mount(t, "v:c", contract.DiskStatus{FreeForData: 99 * unit})
	q.smeshes(t, 2, 0, false)
	q.exec(t, "UPDATE identity_options SET placement = 'node:post'")
	q.submitInit(t, 2, contract.PostInitInput{Units: 1}, time.Time{})
	require.Len(t, q.takeAll(t, contract.PostInit, 1, "node:post"), 1)
}

func TestPlacement_AcceptsLateProofsOnlyAsALastResort(t *testing.T) {
	params := network.Mainnet()
	cfg := Config{Outlook: &outlook.Node{Network: &params, Schedules: schedule.Only(&params)}}
	forEachPlacement(t, cfg, func(t *testing.T, q *testQueue, needDisk func()) {
		const enoughForOneUnit = 2.5e6
		q.mount(t, "w:a", contract.DiskStatus{FreeForData: 99 * unit}, data(1))
		q.proveWith(t, 1, contract.ProofCost{Bytes: unit, Nonces: 288, Passes: 1, ReadRate: enoughForOneUnit})
		q.mount(t, "v:c", contract.DiskStatus{FreeForData: unit}, sized(9, 4))
		needDisk()
		require.Empty(t, q.changes(t, 1, "w:a"))
		require.Len(t, q.changes(t, 1, "v:c"), 1)

		q.mount(t, "v:c", contract.DiskStatus{ReadOnly: true}, sized(9, 4))
		q.submitInit(t, 8, contract.PostInitInput{Units: 1}, time.Time{})
		require.Equal(t, "w:a", placesOf(q.takeAll(t, contract.PostInit, 9, "w:a"))[8])
	})
}

func TestPlacement_SpreadsADrainOneToOne(t *testing.T) {
	q := queue(t, Config{})
	var drain contract.DrainRequest
	var targets []string
	for i, disk := range []string{"a", "b", "c"} {
		identity := byte(i + 1)
		q.mount(t, "w:"+disk, contract.DiskStatus{}, data(identity))
		q.mount(t, "v:"+disk, contract.DiskStatus{FreeForData: 99 * unit})
		q.smeshes(t, identity, 0, false)
		drain.Disks = append(drain.Disks, contract.DiskName("w:"+disk))
		targets = append(targets, "v:"+disk)
	}
	require.NoError(t, q.Drain(t.Context(), drain))
	chosen := placesOf(q.changes(t, 1, targets...))
	require.Equal(t, targets, slices.Sorted(maps.Values(chosen)))
}
