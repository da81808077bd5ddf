package storage

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (q *testQueue) rows(t *testing.T, table string) int {
	t.Helper()
	count, err := store.Query[int](t.Context(), q.db, "SELECT count(*) FROM "+table).One()
	require.NoError(t, err)
	return count
}

// ghosts returns the data of identities that nobody has.
func ghosts(round byte, count int) []contract.PostData {
	all := make([]contract.PostData, count)
	for i := range all {
		all[i] = data(round)
		binary.BigEndian.PutUint32(all[i].Node[2:], uint32(1+i))
		all[i].Dir = fmt.Sprint("/", i)
	}
	return all
}

func TestLimits_InventedIdentitiesLeaveNoRows(t *testing.T) {
	q := queue(t, Config{})
	for round := range byte(3) {
		q.mount(t, "w:a", contract.DiskStatus{}, ghosts(round, 20)...)
	}
	require.Equal(t, 20, q.rows(t, "post_data"))
	q.mount(t, "w:a", contract.DiskStatus{})
	require.Zero(t, q.rows(t, "post_data"))
	require.Zero(t, q.rows(t, "copies"))
}

func TestLimits_KnownIdentitiesGoFirst(t *testing.T) {
	needs.Time(t)
	q := queue(t, Config{})
	q.smeshes(t, 1, 0, false)
	q.mount(t, "w:a", contract.DiskStatus{}, append(ghosts(2, maxKeylessPerWorker+1), data(1))...)
	require.Equal(t, maxKeylessPerWorker+1, q.rows(t, "copies"))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:a", disk)

	q.mount(t, "w:b", contract.DiskStatus{}, ghosts(3, 5)...)
	require.Equal(t, maxKeylessPerWorker+1, q.rows(t, "copies"), "the limit is for all disks of a worker")
	q.mount(t, "v:a", contract.DiskStatus{}, ghosts(4, 5)...)
	require.Equal(t, maxKeylessPerWorker+6, q.rows(t, "copies"), "other workers have their own")
}

func TestLimits_DisksOfOneWorker(t *testing.T) {
	q := queue(t, Config{})
	q.exec(t, "INSERT INTO disks (name, place) SELECT n, 'w:' || n FROM generate_series(1, $1::int) AS n",
		maxDisksPerWorker)
	_, err := q.Announce(t.Context(), announcement{Worker: worker("w"), Disk: "more", Place: "w:more"})
	require.ErrorIs(t, err, bus.Conflict)
}

func TestFreeSpace_BelongsToTheFileSystem(t *testing.T) {
	q := queue(t, Config{})
	shared := contract.DiskStatus{FreeForData: 3 * unit, FileSystem: "one"}
	q.advance(t, 0, "w", "v")
	q.mount(t, "w:a", shared)
	q.mount(t, "v:b", shared)
	q.submitInit(t, 1, contract.PostInitInput{Units: 2}, time.Time{})
	q.submitInit(t, 2, contract.PostInitInput{Units: 2}, time.Time{})
	require.Len(t, q.takeAll(t, contract.PostInit, 9, "v:b"), 1)
	require.Empty(t, q.takeAll(t, contract.PostInit, 9, "w:a"))
}

func TestPermitCopy_OnlyForTheWorkerOfTheTask(t *testing.T) {
	q := draining(t, 0)
	for _, name := range []string{"w", "v", "u"} {
		_, err := q.Report(t.Context(), worker(name), contract.ReportRequest{})
		require.NoError(t, err)
	}
	permit := func(reader string) error {
		_, err := q.PermitCopy(t.Context(), worker("w"), contract.CopyPermitRequest{
			Disk: "w:a", Node: node(1), ReaderKey: "key of " + reader,
		})
		return err
	}
	require.ErrorIs(t, permit("v"), bus.NotFound)
	move := q.changes(t, 1, "v:c")[0]
	require.Equal(t, "key of w", move.SourceWorker.Key)
	require.NoError(t, permit("v"))
	require.ErrorIs(t, permit("u"), bus.NotFound)
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	require.ErrorIs(t, permit("v"), bus.NotFound)
}

func TestLimits_RowsOfPendingIdentitiesCount(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.exec(t, `INSERT INTO copies
			(node_id, disk, place, dir, commitment, units, growing, nonce, complete, invalid, flaw,
			bytes, extent, stamp, origin)
		SELECT node_id, disk, place, n, commitment, units, growing, nonce, complete, invalid, flaw, 1, 1, 0, 0
		FROM copies, generate_series(2, $1::int) AS n`, maxKeylessPerWorker)
	_, err := q.Announce(t.Context(), announcement{
		Worker: worker("w"), Disk: "w:a", Place: "w:a", Pending: []wire.NodeID{node(1)},
		Copies: copiesOf(ghosts(2, 5)...),
	})
	require.NoError(t, err)
	require.Equal(t, maxKeylessPerWorker, q.rows(t, "copies"))
}
