package schedules

import (
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// testFarm is on mainnet, with a second schedule two days after the default one.
type testFarm struct {
	Store
	t   *testing.T
	now time.Time
}

func newFarm(t *testing.T, hour time.Duration) *testFarm {
	n := network.Mainnet()
	f := &testFarm{t: t, now: atx.CalendarOf(&n).EpochStart(30).Add(hour * time.Hour)}
	f.Store = Store{
		DB:      storetest.DB(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}}),
		Network: &n, Set: schedule.Only(&n, "https://default.example"), Now: func() time.Time { return f.now },
	}
	late := schedule.Schedule{Name: "late", PoetParams: n.Poet, PoETs: []string{"https://late.example"}}
	late.PhaseShift = 288 * time.Hour
	f.Set.All = append(f.Set.All, late)
	return f
}

func (f *testFarm) exec(sql string, args ...any) {
	_, err := f.DB.Exec(f.t.Context(), sql, args...)
	require.NoError(f.t, err)
}

// disk adds identities of 1 TiB.
func (f *testFarm) disk(name byte, count int) (ids []wire.NodeID) {
	for i := range count {
		id := wire.NodeID{name, byte(i)}
		f.exec("INSERT INTO steps (node_id, name, step) VALUES ($1, '', 'waiting_for_window')", id[:])
		f.exec(`INSERT INTO post_data (node_id, disk, commitment, units, nonce, complete)
			VALUES ($1, $2, $1, 16, 0, true)`, id[:], string(name))
		ids = append(ids, id)
	}
	return ids
}

// register gives identities challenges for the current epoch.
func (f *testFarm) register(name string, ids []wire.NodeID) {
	s, _ := f.Set.Named(name)
	for _, id := range ids {
		f.exec(`INSERT INTO challenges (node_id, publish_epoch, sequence, previous, positioning)
			VALUES ($1, 30, 1, $1, $1)`, id[:])
		require.NoError(f.t, store.InTx(f.t.Context(), f.DB, func(tx pgx.Tx) error {
			last := schedule.Challenge{Publish: 30, Schedule: name, PhaseShift: s.PhaseShift, CycleGap: s.CycleGap}
			_, err := db.MergeScheduleTx(f.t.Context(), tx, id, &schedule.State{Assigned: name, Last: last})
			return err
		}))
	}
}

// late counts the identities whose next schedule is the late one.
func (f *testFarm) late(ids []wire.NodeID) (count int) {
	all, err := read.Schedules(f.t.Context(), f.DB)
	require.NoError(f.t, err)
	for _, id := range ids {
		if st := all[id]; f.Set.Next(&st.State).Name == "late" {
			count++
		}
	}
	return count
}

func (f *testFarm) divide() []contract.ScheduleChange {
	changes, err := f.Divide(f.t.Context(), nil)
	require.NoError(f.t, err)
	return changes
}

func TestDivide_EachDiskOnce(t *testing.T) {
	f := newFarm(t, 10)
	f.Set.Option = schedule.Auto
	full, small, mixed := f.disk('a', 16), f.disk('b', 4), f.disk('c', 16)
	f.register(schedule.Default, small)
	for _, id := range mixed[:8] {
		require.NoError(t, f.SaveOption(t.Context(), id, "late"))
	}
	f.divide()
	require.Equal(t, []int{8, 0, 0}, []int{f.late(full), f.late(small), f.late(mixed[8:])})

	changed, last, err := f.ChangedAfter(t.Context(), 0)
	require.NoError(t, err)
	require.ElementsMatch(t, append(full, mixed...), changed)
	require.Empty(t, f.divide())
	changed, _, err = f.ChangedAfter(t.Context(), last)
	require.NoError(t, err)
	require.Empty(t, changed)
}

func TestDivide_PartitionsShareTheirDevice(t *testing.T) {
	f := newFarm(t, 10)
	ids := append(f.disk('a', 8), f.disk('b', 8)...)
	other := f.disk('c', 8)
	f.register(schedule.Default, append(other, ids...))
	f.exec(`INSERT INTO disks (name, place, worker, status) -- the last worker claims the name of the first
		VALUES ('a', 'w:a', 'w', $1), ('b', 'w:b', 'w', $1), ('c', 'w:c', 'x', $1)`,
		contract.DiskStatus{Device: "sda"})
	f.Set.Option = schedule.Auto
	f.divide()
	require.Equal(t, []int{8, 0}, []int{f.late(ids), f.late(other)})
}

func TestDivide_ByMeasuredSpeeds(t *testing.T) {
	f := newFarm(t, 10)
	fast, slow, unknown := f.disk('a', 12), f.disk('b', 6), f.disk('c', 6)
	f.register(schedule.Default, slices.Concat(fast, slow, unknown))
	f.exec("INSERT INTO disks (name, place) VALUES ('a', 'w:a'), ('b', 'w:b')")
	f.exec(`INSERT INTO proof_costs (node_id, disk, read_rate, hash_rate, scan_rate, cores,
			bytes, nonces, passes, solving, reading, remote_hash_rate)
		SELECT $1, *, 500, 4e9, 32, 0, 0, 0, 0, 0, 0 FROM (VALUES ('a', 4e8), ('b', 1.1e8)) AS v`, fast[0][:])
	f.Set.Option = schedule.Auto
	f.divide()
	require.Equal(t, []int{0, 2, 0}, []int{f.late(fast), f.late(slow), f.late(unknown)})
}

func TestDivide_UsesTheRegistrationThatIsStillOpen(t *testing.T) {
	f := newFarm(t, 10)
	f.Set.Option = schedule.Auto
	full, small := f.disk('a', 16), f.disk('b', 6)
	f.divide()
	require.Equal(t, 3, f.late(small))
	f.now = f.now.Add(240 * time.Hour) // no identity has registered with the default schedule
	f.divide()
	require.Equal(t, []int{8, 6}, []int{f.late(full), f.late(small)})
	require.Empty(t, f.divide())
}

func TestChange_StatesItsCostBeforehand(t *testing.T) {
	f := newFarm(t, 10)
	early, late := f.disk('a', 16), f.disk('b', 16)
	f.register(schedule.Default, early)
	f.register("late", late)
	reply, err := f.Change(t.Context(), &contract.SetScheduleRequest{Nodes: late, Schedule: "late"})
	require.NoError(t, err)
	require.Equal(t, []string{"the gap of schedule late may be too short for the proofs of 1 disk"}, reply.Warnings)

	r := &contract.SetScheduleRequest{Nodes: append(early, late...), Schedule: schedule.Auto, DryRun: true}
	dryRun, err := f.Change(t.Context(), r)
	require.NoError(t, err)
	require.Empty(t, dryRun.Warnings)
	require.Len(t, dryRun.Changes, 2)
	costly, free := dryRun.Changes[0], dryRun.Changes[1]
	require.Equal(t, []any{"late", schedule.LosesEpoch, wire.EpochID(32), 8},
		[]any{costly.From, schedule.Cost(costly.Cost), costly.Publish, len(costly.Nodes)})
	require.Equal(t, []any{"late", schedule.Free, wire.EpochID(31), 8},
		[]any{free.To, schedule.Cost(free.Cost), free.Publish, len(free.Nodes)})

	r.DryRun = false
	_, err = f.Change(t.Context(), r)
	require.ErrorIs(t, err, bus.Conflict)
	require.Equal(t, []int{0, 16}, []int{f.late(early), f.late(late)})

	r.AcceptLostEpoch = true
	reply, err = f.Change(t.Context(), r)
	require.NoError(t, err)
	require.Equal(t, dryRun, reply)
	require.Equal(t, []int{8, 8}, []int{f.late(early), f.late(late)})
	reply, err = f.Change(t.Context(), r)
	require.NoError(t, err)
	require.Empty(t, reply.Changes)
}
