package schedules

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Store changes the schedules of identities. All fields are required.
type Store struct {
	DB      *store.DB
	Network *network.Params
	Set     schedule.Set
	Now     func() time.Time
}

// identity is an identity during a change.
type identity struct {
	node wire.NodeID
	// device names what reads its data; empty if that is not known.
	device string
	// disk and worker are the names in the queue for that device.
	disk, worker string
	// units is 0 until its data is complete, and while its post-service is not connected.
	units uint32
	// stored is its row, and state what the change makes of it.
	stored read.IdentitySchedule
	state  schedule.State
}

// isReady reports whether the identity can register. Others do not count yet.
func (i *identity) isReady() bool {
	return i.units > 0 || i.stored.Pending > 0 || i.state.Last.Publish > 0
}

// locked runs f while no other transaction changes an option or an assignment.
func (s *Store) locked(ctx context.Context, f func(pgx.Tx) error) error {
	return store.RetryTx(ctx, s.DB, func(tx pgx.Tx) error {
		if err := store.Exec(ctx, tx, statement("lock")); err != nil {
			return err
		}
		return f(tx)
	})
}

// load returns the identities that smesh and the given ones, sorted by id.
func load(ctx context.Context, tx pgx.Tx, ids []wire.NodeID) ([]identity, error) {
	states, err := read.Schedules(ctx, tx)
	if err != nil {
		return nil, err
	}
	all, err := store.Query[identity](ctx, tx, statement("identities"), ids).IntoNamed(func(i *identity) store.Columns {
		return store.Columns{
			"node_id": &i.node, "device": &i.device, "units": &i.units, "disk": &i.disk, "worker": &i.worker,
		}
	}).All()
	for i := range all {
		all[i].stored = states[all[i].node]
		all[i].state = all[i].stored.State
	}
	return all, err
}

// save stores the states that differ from their rows.
func save(ctx context.Context, tx pgx.Tx, all []identity) error {
	var ids [][]byte
	var options, assigned []string
	for n := range all {
		if i := &all[n]; i.state != i.stored.State {
			ids = append(ids, i.node[:])
			options = append(options, i.state.Option)
			assigned = append(assigned, i.state.Assigned)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return store.Exec(ctx, tx, statement("save"), ids, options, assigned)
}

// SaveOption stores the option of one identity, whatever that costs. Its holder divides its disk, if necessary.
func (s *Store) SaveOption(ctx context.Context, id wire.NodeID, option string) error {
	if st, err := read.ScheduleOf(ctx, s.DB, id); err != nil || st.Option == option {
		return err
	}
	return s.locked(ctx, func(tx pgx.Tx) (err error) {
		i := identity{node: id}
		if i.stored.State, err = read.ScheduleOf(ctx, tx, id); err != nil {
			return err
		}
		i.state = i.stored.State
		i.state.Option = option
		return save(ctx, tx, []identity{i})
	})
}

// ChangedAfter returns the identities whose State.Changed is after a time, and the time for the next call.
func (s *Store) ChangedAfter(ctx context.Context, after int64) (ids []wire.NodeID, last int64, err error) {
	changed, err := store.Map[wire.NodeID, int64](ctx, s.DB, statement("changed_after"), after)
	for id, at := range changed {
		ids = append(ids, id)
		after = max(after, at)
	}
	return ids, after, err
}
