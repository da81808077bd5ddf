package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// unit is the size of fakeVerifier's units.
const unit = 64 * 16

// mount announces a disk whose secret is its place.
func (q *testQueue) mount(t *testing.T, place string, s contract.DiskStatus, all ...contract.PostData) {
	t.Helper()
	_, err := q.Announce(t.Context(), announcement{
		Worker: worker(contract.ParsePlace(place).Worker), Disk: place, Place: place, Status: s,
		Copies: copiesOf(all...),
	})
	require.NoError(t, err)
}

func (q *testQueue) submitInit(t *testing.T, n byte, in contract.PostInitInput, registration time.Time) {
	t.Helper()
	_, err := q.enqueue(t.Context(), &tasks.Submission{
		Kind: contract.PostInit, Node: node(n), Input: protobuf.MustMarshal(&in),
		Phase: new(q.Placer.PhaseOf(registration)),
	})
	require.NoError(t, err)
}

// takeAll has the worker of some disks take tasks.
func (q *testQueue) takeAll(t *testing.T, kind contract.TaskKind, limit uint32, places ...string) (all []*claim) {
	t.Helper()
	w := worker(contract.ParsePlace(places[0]).Worker)
	reply, err := q.Acquire(t.Context(), w, contract.AcquireRequest{
		Disks: places, Kinds: []contract.TaskKind{kind}, Max: limit,
	})
	require.NoError(t, err)
	for _, task := range reply.Tasks {
		for _, place := range places {
			if contract.DiskName(place) == task.Disk {
				all = append(all, &claim{task, w, place})
			}
		}
	}
	require.Len(t, all, len(reply.Tasks))
	return all
}

func placesOf(all []*claim) map[byte]string {
	places := make(map[byte]string)
	for _, c := range all {
		places[c.Node[0]] = c.disk
	}
	return places
}

func (c *claim) initInput(t *testing.T) (in contract.PostInitInput) {
	require.NoError(t, protobuf.Unmarshal(c.Input, &in))
	return in
}

func TestPlacement_FillsDisksEvenlyWithinTheirFreeSpace(t *testing.T) {
	q, all := queue(t, Config{}), []string{"w:a", "w:b", "w:c", "w:d"}
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 2*unit + 5}, data(9))
	q.mount(t, "w:b", contract.DiskStatus{FreeForData: 2 * unit})
	q.mount(t, "w:c", contract.DiskStatus{FreeForData: 99 * unit, ReadOnly: true})
	q.mount(t, "w:d", contract.DiskStatus{FreeForData: 99 * unit, Error: "dead"})
	for n := range byte(6) {
		q.submitInit(t, n, contract.PostInitInput{Units: 1}, time.Time{})
	}
	first := q.takeAll(t, contract.PostInit, 9, all...)
	require.Equal(t, map[byte]string{0: "w:b", 1: "w:a", 2: "w:b", 3: "w:a"}, placesOf(first))

	// Neither a scan that has found one of them, nor a result before the next scan, frees any space.
	begun := data(0)
	begun.Complete = false
	q.mount(t, "w:b", contract.DiskStatus{FreeForData: unit}, begun)
	require.NoError(t, q.Finish(t.Context(), done(first[1], new(data(1)))))
	require.Empty(t, q.takeAll(t, contract.PostInit, 9, all...))
	q.mount(t, "w:b", contract.DiskStatus{FreeForData: 2 * unit}, begun)
	require.Equal(t, map[byte]string{4: "w:b"}, placesOf(q.takeAll(t, contract.PostInit, 9, all...)))
}

func TestPlacement_FollowsOptionsAndDirectories(t *testing.T) {
	q := queue(t, Config{})
	for place, path := range map[string]string{"w:a": "/mnt", "w:b": "/mnt/b", "v:a": "/a"} {
		q.mount(t, place, contract.DiskStatus{Path: path, FreeForData: 99 * unit})
	}
	for n, placement := range []string{"v", "b", "w:a", "nowhere"} {
		id := node(byte(n))
		_, err := q.db.Exec(t.Context(),
			"INSERT INTO identity_options (node_id, key_file, units, placement) VALUES ($1, '', 0, $2)",
			id[:], placement)
		require.NoError(t, err)
		q.submitInit(t, byte(n), contract.PostInitInput{Units: 1}, time.Time{})
	}
	q.submitInit(t, 4, contract.PostInitInput{Units: 1, Dir: "/mnt/b/mine"}, time.Time{})
	q.submitInit(t, 5, contract.PostInitInput{Units: 1, Dir: "/etc"}, time.Time{})
	require.Equal(t, map[byte]string{1: "w:b", 2: "w:a", 4: "w:b"},
		placesOf(q.takeAll(t, contract.PostInit, 9, "w:a", "w:b")))
	require.Equal(t, map[byte]string{0: "v:a"}, placesOf(q.takeAll(t, contract.PostInit, 9, "v:a")))
}

func TestPlacement_NeverKeepsDataOnItsFirstDisk(t *testing.T) {
	id := node(1)
	for name, leave := range map[string]func(*testQueue) error{
		"the disk dies": func(q *testQueue) error {
			q.mount(t, "w:a", contract.DiskStatus{Error: "dead"})
			return q.Reinitialize(t.Context(), id)
		},
		"the disk is drained": func(q *testQueue) error {
			return q.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}})
		},
	} {
		for _, placement := range []string{"w", "w:a"} {
			q := draining(t, 0)
			cancel := contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}, Cancel: true}
			require.NoError(t, q.Drain(t.Context(), cancel))
			q.exec(t, "DELETE FROM tasks") // a new move would wait until the cancelled one has surely ended
			_, err := q.db.Exec(t.Context(), `INSERT INTO identity_options (node_id, key_file, units, placement)
				VALUES ($1, '', 0, $2) ON CONFLICT (node_id) DO UPDATE SET placement = $2`, id[:], placement)
			require.NoError(t, err)
			require.NoError(t, leave(q))
			require.Len(t, q.changes(t, 1, "v:c"), 1, "%s, with the placement %s", name, placement)
		}
	}
}

func TestPlacement_CompleteDataReplacesAnInitialization(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "new", "a")
	q.submitInit(t, 1, contract.PostInitInput{Units: 1}, time.Time{})
	require.NotNil(t, q.takeOne(t, "new", "new", contract.PostInit))
	require.Empty(t, q.announce(t, "old", "b", data(1)).Elsewhere)
	require.Nil(t, q.takeOne(t, "new", "new", contract.PostInit))
	require.Nil(t, q.takeOne(t, "old", "old", contract.PostInit))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "b:", disk)
}

func TestAnnounce_CopyOnTheSameWorkerIsNotUsedAfterAnOutage(t *testing.T) {
	q := queue(t, Config{}) // the worker has not reported
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.mount(t, "w:b", contract.DiskStatus{}, data(1))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:a", disk)
}

func TestReinitialize_UsesTheDirectoryThatTheDataHad(t *testing.T) {
	q, d := queue(t, Config{}), data(1)
	d.Dir = "/mnt/farm/node1"
	q.smeshes(t, 1, 0, false)
	q.announce(t, "w", "w:a")
	q.mount(t, "w:a", contract.DiskStatus{Path: "/mnt"}, d)
	q.mount(t, "w:a", contract.DiskStatus{Path: "/mnt"}) // its metadata is lost
	require.NoError(t, q.Reinitialize(t.Context(), node(1)))
	require.Equal(t, d.Dir, q.takeAll(t, contract.PostInit, 1, "w:a")[0].initInput(t).Dir)
}

// All workers together compute a unit in an hour.
func TestRank_ReachableRegistrationFirst(t *testing.T) {
	q := queue(t, Config{})
	now := q.clock.Now()
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 999 * unit})
	_, err := q.db.Exec(t.Context(), `INSERT INTO tasks
		(kind, node_id, key, input, state, result, ended_at, done, measured_done, measured_at, advanced_at)
		VALUES ('PostInit', sha256(''), '', '', 'completed', '',
			clock.now(), 65, 1, clock.now() - interval '1 hour', clock.now())`)
	require.NoError(t, err)
	soon, later := now.Add(5*time.Hour-q.cfg.Epoch), now.Add(7*24*time.Hour)
	q.submitInit(t, 1, contract.PostInitInput{Units: 6}, soon) // it cannot reach that any more
	q.submitInit(t, 2, contract.PostInitInput{Units: 1}, later)
	q.submitInit(t, 3, contract.PostInitInput{Units: 4}, soon) // only if it were alone
	q.submitInit(t, 4, contract.PostInitInput{Units: 2}, soon)
	q.submitInit(t, 5, contract.PostInitInput{Units: 2}, soon)
	all := q.takeAll(t, contract.PostInit, 9, "w:a")
	require.Equal(t, []byte{4, 5, 2, 3, 1}, slicesx.Map(all, func(c **claim) byte { return (*c).Node[0] }))
	require.IsIncreasing(t, slicesx.Map(all[:4], func(c **claim) uint64 { return (*c).initInput(t).Rank }))
}

func TestSamples_AreDailyAndSpareDisksThatProve(t *testing.T) {
	q := queue(t, Config{Activation: settings.Activation{CheckInterval: 24 * time.Hour}})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1), data(2))
	q.smeshes(t, 3, 0, false)
	q.mount(t, "w:b", contract.DiskStatus{}, data(3))
	sample := func() (ids []wire.NodeID) {
		for {
			taken := q.takeAll(t, contract.PostCheck, 1, "w:a", "w:b")
			if len(taken) == 0 {
				return ids
			}
			ids = append(ids, taken[0].Node)
			require.NoError(t, q.Finish(t.Context(), done(taken[0], &contract.PostData{Node: taken[0].Node})))
		}
	}
	q.submit(t, contract.PostProve, challenge(1))
	require.Equal(t, []wire.NodeID{node(3)}, sample())
	require.NoError(t, q.Cancel(t.Context(), node(1)))
	require.ElementsMatch(t, []wire.NodeID{node(1), node(2)}, sample())
	q.mount(t, "w:b", contract.DiskStatus{}, data(3))
	require.Empty(t, sample())
	q.advance(t, 25*time.Hour, "w")
	require.Len(t, sample(), 3)

	q.mount(t, "w:a", contract.DiskStatus{}, data(2))
	q.submit(t, contract.PostProve, challenge(2))
	q.exec(t, "UPDATE copies SET sampled_at = '-infinity'")
	require.ElementsMatch(t, []wire.NodeID{node(2), node(3)}, sample(), "a proof of missing data does not read")
}

func TestSamples_WrongLabelsAreAProblemUntilRepaired(t *testing.T) {
	q := queue(t, Config{Activation: settings.Activation{CheckInterval: time.Hour}})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	incidents := func() int {
		all, err := read.Incidents(t.Context(), q.db, 0)
		require.NoError(t, err)
		return len(all)
	}
	failed := q.takeAll(t, contract.PostCheck, 1, "w:a")[0].end(contract.TaskFailed, "altered")
	failed.Result = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: []uint64{5}})
	require.NoError(t, q.Finish(t.Context(), failed))
	require.Equal(t, 1, incidents())
	require.Empty(t, q.takeAll(t, contract.PostRepair, 1, "v:a"))
	repair := q.takeAll(t, contract.PostRepair, 1, "w:a")[0]
	require.Equal(t, failed.Result, repair.Input)
	q.clock.Advance(time.Second) // the repair must end after the sample
	require.NoError(t, q.Finish(t.Context(), done(repair, &contract.PostRepairResult{Repaired: 1})))
	require.Zero(t, incidents())
}

func TestSamples_FollowAProofThatHasMetDamage(t *testing.T) {
	q := queue(t, Config{}) // without regular samples
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	for samples, text := range []string{"", "damaged"} {
		q.submit(t, contract.PostProve, challenge(byte(samples)))
		end := done(q.takeAll(t, contract.PostProve, 1, "w:a")[0],
			&contract.PostProveResult{Post: wire.PostV1{Indices: []byte{1}}, Data: data(1)})
		end.Text = text
		require.NoError(t, q.Finish(t.Context(), end))
		require.Len(t, q.takeAll(t, contract.PostCheck, 1, "w:a"), samples)
	}
}

func TestDisks_ShowWhatIsMissing(t *testing.T) {
	q := queue(t, Config{})
	errorsOf := func() []string {
		disks, err := read.Disks(t.Context(), q.db, nil)
		require.NoError(t, err)
		return slicesx.Map(disks, func(d *farm.Disk) string { return d.Place.String() + " " + d.Status.Error })
	}
	q.mount(t, "w:/a", contract.DiskStatus{}, data(1))
	q.mount(t, "w:b", contract.DiskStatus{})
	for _, place := range []string{"w:/a", "w:b", "w:c"} {
		_, err := q.Announce(t.Context(), announcement{
			Worker: worker("w"), Place: place, Status: contract.DiskStatus{Error: "gone\x00"},
		})
		require.NoError(t, err)
	}
	require.Equal(t, []string{"w:/a gone", "w:b gone", "w:c gone"}, errorsOf())
	q.mount(t, "w:/a", contract.DiskStatus{}, data(1))
	q.mount(t, "w:b", contract.DiskStatus{})
	require.Equal(t, []string{"w:/a ", "w:b ", "w:c gone"}, errorsOf())
	q.clock.Advance(time.Minute)
	require.Equal(t, []string{"w:/a "}, errorsOf(), "without a worker, only disks with data matter")
}

func TestAnnounce_VacantPlaceKeepsOnlyADiskThatIsNeeded(t *testing.T) {
	q := queue(t, Config{})
	announce := func(r announcement) {
		r.Worker = worker("w")
		_, err := q.Announce(t.Context(), r)
		require.NoError(t, err)
	}
	occupied := func() []string {
		reply, err := q.Report(t.Context(), worker("w"), contract.ReportRequest{})
		require.NoError(t, err)
		return reply.Occupied
	}
	q.mount(t, "w:needed", contract.DiskStatus{Path: "/needed"}, data(1))
	q.submitInit(t, 1, contract.PostInitInput{Units: 1}, time.Now())
	q.mount(t, "w:empty", contract.DiskStatus{Path: "/empty"})
	q.mount(t, "w2:other", contract.DiskStatus{Path: "/other"})
	announce(announcement{Place: "w:photos", Status: contract.DiskStatus{Path: "/photos", Error: "x"}})
	require.ElementsMatch(t, []string{"/needed", "/empty", "/photos"}, occupied())

	for _, place := range []string{"w:needed", "w:empty", "w:photos"} {
		announce(announcement{Place: place, Vacant: true})
	}
	require.Empty(t, occupied())
	disks, err := read.Disks(t.Context(), q.db, nil)
	require.NoError(t, err)
	require.Equal(t, []string{"needed", "other"}, slicesx.Map(disks, func(d *farm.Disk) string { return d.Place.Disk }))
	require.False(t, disks[0].Mounted)
}
