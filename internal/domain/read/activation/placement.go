package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// InitRequests reads the open initializations that need a disk, the oldest first.
func InitRequests(ctx context.Context, q store.Querier) ([]farm.Request, error) {
	return store.Query[farm.Request](ctx, q, statement("all_open_inits")+statement("init_requests")).
		IntoNamed(requestColumns).All()
}

// InitRequest reads the initialization with an id; nil unless InitRequests would return it.
func InitRequest(ctx context.Context, q store.Querier, task int64) (*farm.Request, error) {
	return store.Query[farm.Request](ctx, q, statement("open_init")+statement("init_requests"), task).
		IntoNamed(requestColumns).OrNil()
}

func requestColumns(r *farm.Request) store.Columns {
	return store.Columns{
		"id": &r.Task, "node_id": &r.Node, "units": &r.Units, "dir": &r.Dir, "source_disk": &r.SourceDisk,
		"disk": &r.At.Disk, "place": &r.At.Place, "data_dir": &r.At.Dir, "reserved": &r.Reserved,
		"target_disk": &r.Target.Disk, "target_place": &r.Target.Place, "target_dir": &r.Target.Dir,
		"placement": &r.Placement, "schedule": &r.Schedule, "move_to": &r.MoveTo, "avoid": &r.Avoid,
		"data_units": &r.DataUnits, "complete": &r.Complete, "finished": &r.Finished,
		"is_recovery": &r.IsRecovery, "placed_on": &r.PlacedOn, "returned_by": &r.ReturnedBy,
	}
}

// OwedProofs reads farm.State.Owed.
func OwedProofs(ctx context.Context, q store.Querier) (map[string]int, error) {
	return store.Map[string, int](ctx, q, statement("owed_proofs"))
}

// Provers reads farm.State.Provers.
func Provers(ctx context.Context, q store.Querier) (map[string][]outlook.Identity, error) {
	var disk string
	columns := func(id *outlook.Identity) store.Columns {
		return store.Columns{
			"node_id": &id.Node, "disk": &disk, "units": &id.Units,
			"option": &id.State.Option, "assigned": &id.State.Assigned, "last_challenge": &id.State.Last,
		}
	}
	byDisk := make(map[string][]outlook.Identity)
	err := store.Query[outlook.Identity](ctx, q, statement("provers")).IntoNamed(columns).
		Each(func(id outlook.Identity) { byDisk[disk] = append(byDisk[disk], id) })
	return byDisk, err
}

// PlacementState reads the input of farm.Place for some requests. The caller sets Unit and Outlook.
func PlacementState(ctx context.Context, q store.Querier, requests []farm.Request) (_ *farm.State, err error) {
	state := &farm.State{Requests: requests}
	if state.Disks, state.Now, err = DisksNow(ctx, q); err != nil {
		return nil, err
	}
	if state.Owed, err = OwedProofs(ctx, q); err != nil {
		return nil, err
	}
	if state.Measured, err = Measurements(ctx, q); err != nil {
		return nil, err
	}
	state.Provers, err = Provers(ctx, q)
	return state, err
}
