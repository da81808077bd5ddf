package tasks

import (
	"context"
	"fmt"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// addProofForecast sets IsLateOn of the candidates. The rows of a worker are read only when one of its disks is
// considered. So the caller must call failure after it has chosen disks.
func (q *Queue) addProofForecast(
	ctx context.Context, candidates []initialization, disks []read.Disk,
) (failure func() error) {
	var err error
	failure = func() error { return err }
	if q.cfg.Outlook == nil {
		return failure
	}
	placement := q.cfg.Outlook.NewPlacement(func(worker string) (loaded []outlook.Disk) {
		if err == nil {
			loaded, err = q.loadOutlook(ctx, worker, disks)
		}
		return loaded
	})
	for i := range candidates {
		candidate := &candidates[i]
		candidate.IsLateOn = func(disk *read.Disk) bool {
			return placement.IsLate(outlook.Addition{
				Worker: disk.Worker, Disk: disk.Name, Units: candidate.Units, Schedule: candidate.schedule,
			})
		}
	}
	return failure
}

// prover is an identity on the disk from which it is going to prove.
type prover struct {
	outlook.Identity
	disk string
}

func (p *prover) columns() store.Columns {
	return store.Columns{
		"node_id": &p.Node, "disk": &p.disk, "units": &p.Units,
		"option": &p.State.Option, "assigned": &p.State.Assigned, "last_challenge": &p.State.Last,
	}
}

// loadOutlook describes the available disks of one worker, as they will be when the moves that have begun are done.
func (q *Queue) loadOutlook(ctx context.Context, worker string, all []read.Disk) (disks []outlook.Disk, _ error) {
	var names []string
	for i := range all {
		if disk := &all[i]; disk.Worker == worker && disk.Available() {
			names = append(names, disk.Name)
			disks = append(disks, outlook.Disk{Name: disk.Name, Worker: worker, Device: disk.Status.Device})
		}
	}
	measured, err := read.Measurements(ctx, q.db, names...)
	if err != nil {
		return nil, fmt.Errorf("read the speeds of disks: %w", err)
	}
	provers, err := store.Query[prover](ctx, q.db, statement("future_provers"), names).
		IntoNamed((*prover).columns).All()
	if err != nil {
		return nil, fmt.Errorf("read the identities of disks: %w", err)
	}
	byDisk := make(map[string][]outlook.Identity)
	for i := range provers {
		byDisk[provers[i].disk] = append(byDisk[provers[i].disk], provers[i].Identity)
	}
	for i, name := range names {
		disks[i].Costs = measured[name].Costs
		disks[i].Provers = measured[name].Provers
		disks[i].Identities = byDisk[name]
	}
	return disks, nil
}
