package activation

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var scheduleOfSQL, schedulesSQL = statement("schedule_of"), statement("schedules")

// ScheduleOf reads the state of an identity's schedule; it is zero if none is stored.
func ScheduleOf(ctx context.Context, q store.Querier, id wire.NodeID) (st schedule.State, err error) {
	err = q.QueryRow(ctx, scheduleOfSQL, id[:]).Scan(&st.Option, &st.Assigned, &st.Changed, &st.Last)
	if err != nil && !store.NotFound(err) {
		return st, fmt.Errorf("read schedule of identity: %w", err)
	}
	return st, nil
}

// IdentitySchedule is the state of an identity's schedule. The zero value is that of a new identity.
type IdentitySchedule struct {
	schedule.State
	// Pending is the publish epoch of its stored challenge; 0 without one.
	Pending wire.EpochID
}

// Schedules reads those of all identities.
func Schedules(ctx context.Context, q store.Querier) (map[wire.NodeID]IdentitySchedule, error) {
	type row struct {
		node wire.NodeID
		IdentitySchedule
	}
	rows, err := store.Collect(ctx, q, "schedules of identities", func(r *row) []any {
		return []any{store.Fixed(r.node[:]), &r.Option, &r.Assigned, &r.Changed, &r.Last, (*uint32)(&r.Pending)}
	}, schedulesSQL)
	all := make(map[wire.NodeID]IdentitySchedule, len(rows))
	for i := range rows {
		all[rows[i].node] = rows[i].IdentitySchedule
	}
	return all, err
}
