package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

// takeBusy asks for one initialization, for a worker whose engine is busy. It returns nil if there is none.
func (q *testQueue) takeBusy(t *testing.T, r contract.AcquireRequest, places ...string) *contract.Task {
	t.Helper()
	r.Disks = places
	r.Kinds = []contract.TaskKind{contract.PostInit}
	r.Max = 1
	r.WithoutEngine = true
	reply, err := q.Acquire(t.Context(), worker(contract.ParsePlace(places[0]).Worker), r)
	require.NoError(t, err)
	if len(reply.Tasks) == 0 {
		return nil
	}
	return &reply.Tasks[0]
}

func (q *testQueue) mustStop(t *testing.T, c *claim) bool {
	t.Helper()
	stop, err := q.Renew(t.Context(), c.worker.Process(), []contract.Heartbeat{{ID: c.ID, Attempt: c.Attempt}})
	require.NoError(t, err)
	return len(stop) > 0
}

func TestCopies_RunSideBySideOnFreeDevices(t *testing.T) {
	q := queue(t, patient)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1), data(2))
	q.mount(t, "w:b", contract.DiskStatus{}, data(3))
	targets := []string{"v:a1", "v:a2", "v:b", "v:c"}
	for _, place := range targets {
		q.mount(t, place, contract.DiskStatus{FreeForData: 9 * unit, Machine: "v", Device: place[:3]})
	}
	for n := range byte(3) {
		q.smeshes(t, n+1, 0, false)
	}
	sources := []string{contract.DiskName("w:a"), contract.DiskName("w:b")}
	require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disks: sources}))
	require.Empty(t, q.changes(t, 1, "w:a"))

	var offer contract.AcquireRequest
	var from []string
	for _, target := range []string{"v:a1", "v:b"} {
		task := q.takeBusy(t, offer, targets...)
		require.NotNil(t, task)
		require.True(t, task.WithoutEngine)
		require.Equal(t, target, task.Place)
		from = append(from, task.SourceDisk)
		offer.Copying = append(offer.Copying, task.SourceDisk, task.Disk)
	}
	require.ElementsMatch(t, sources, from)
	require.Nil(t, q.takeBusy(t, offer, targets...), "both sources are being read")
	require.NotNil(t, q.takeBusy(t, contract.AcquireRequest{}, targets...))
}

func TestEngine_GoesToLostDataButNotToACopy(t *testing.T) {
	q := draining(t, 9*unit)
	q.exec(t, "DELETE FROM tasks") // the move comes later
	q.submitInit(t, 3, contract.PostInitInput{Units: 1}, time.Time{})
	q.submitInit(t, 4, contract.PostInitInput{Units: 1}, time.Time{})
	ordinary := q.takeAll(t, contract.PostInit, 1, "w:a", "w:b")[0]
	take := func() *contract.Task { return q.takeBusy(t, contract.AcquireRequest{}, "w:a", "w:b") }
	require.Nil(t, take())
	require.Empty(t, q.changes(t, 1, "w:a")) // it submits the move
	require.Equal(t, node(1), take().Node)
	require.False(t, q.mustStop(t, ordinary))

	q.smeshes(t, 2, 0, false)
	q.mount(t, "w:b", contract.DiskStatus{FreeForData: 9 * unit}) // it has lost the data of identity 2
	require.NoError(t, q.Reinitialize(t.Context(), node(2)))
	require.Nil(t, take())
	require.True(t, q.mustStop(t, ordinary))
}

func TestEngine_LeavesADiskThatProves(t *testing.T) {
	q := queue(t, Config{})
	places := []string{"w:a", "w:b"}
	for n, place := range places {
		q.mount(t, place, contract.DiskStatus{FreeForData: unit})
		q.submitInit(t, byte(n), contract.PostInitInput{Units: 1}, time.Time{})
	}
	paused := q.takeAll(t, contract.PostInit, 1, places...)[0]
	both := []string{contract.DiskName("w:a"), contract.DiskName("w:b")}
	require.Nil(t, q.takeBusy(t, contract.AcquireRequest{Proving: both}, places...))
	require.False(t, q.mustStop(t, paused), "no other disk could use the engine")
	require.Nil(t, q.takeBusy(t, contract.AcquireRequest{Proving: []string{paused.Disk}}, places...))
	require.True(t, q.mustStop(t, paused))
}
