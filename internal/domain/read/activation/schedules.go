package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ScheduleOf reads the state of an identity's schedule; it is zero if none is stored.
func ScheduleOf(ctx context.Context, q store.Querier, id wire.NodeID) (schedule.State, error) {
	return store.Query[schedule.State](ctx, q, statement("schedule_of"), id).Into(func(s *schedule.State) []any {
		return []any{&s.Option, &s.Assigned, &s.Changed, &s.Last}
	}).OrZero()
}

// IdentitySchedule is the state of an identity's schedule. The zero value is the state of a new identity.
type IdentitySchedule struct {
	schedule.State
	// Pending is the publish epoch of its stored challenge; 0 without one.
	Pending wire.EpochID
}

// Schedules reads the schedules of all identities.
func Schedules(ctx context.Context, q store.Querier) (map[wire.NodeID]IdentitySchedule, error) {
	type row struct {
		node wire.NodeID
		IdentitySchedule
	}
	rows, err := store.Query[row](ctx, q, statement("schedules")).IntoNamed(func(r *row) store.Columns {
		return store.Columns{
			"node_id": &r.node, "option": &r.Option, "assigned": &r.Assigned, "changed": &r.Changed,
			"last_challenge": &r.Last, "pending": &r.Pending,
		}
	}).All()
	all := make(map[wire.NodeID]IdentitySchedule, len(rows))
	for i := range rows {
		all[rows[i].node] = rows[i].IdentitySchedule
	}
	return all, err
}
