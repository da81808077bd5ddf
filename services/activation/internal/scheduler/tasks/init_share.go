package tasks

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxLead is how many more proofs a worker may owe than another worker that could take its next initialization. Free
// space and progress are only a worker's word, so this bounds the identities that a liar can attract and hold.
const maxLead = 8

// withinShare returns the initializations that a worker may take, of those that fit on its disks.
func (q *Queue) withinShare(ctx context.Context, fitting []*initialization) ([]*initialization, error) {
	if !slices.ContainsFunc(fitting, (*initialization).isNewToWorker) {
		return fitting, nil
	}
	debtors, err := store.Query[string](ctx, q.db, statement("owed_proofs")).All()
	if err != nil {
		return nil, err
	}
	owed := make(map[string]int)
	for _, worker := range debtors {
		owed[worker]++
	}
	own := owed[fitting[0].disk.Place.Worker]
	if own < maxLead {
		return fitting, nil
	}

	all, now, err := read.DisksNow(ctx, q.db)
	if err != nil {
		return nil, err
	}
	behind := slices.DeleteFunc(slices.Clone(all), func(disk read.Disk) bool {
		isAway := now.Sub(disk.Seen) >= contract.WorkerTimeout
		return isAway || own-owed[disk.Place.Worker] < maxLead
	})
	return slices.DeleteFunc(fitting, func(i *initialization) bool {
		return i.isNewToWorker() && i.Target(behind, all, q.unitBytes(), now) != nil
	}), nil
}

// isNewToWorker reports whether the worker of the chosen disk would get one more identity.
func (i *initialization) isNewToWorker() bool {
	hasData := contract.ParsePlace(i.At.Place).Worker == i.disk.Place.Worker
	isTarget := i.MovingTo.Disk == i.disk.Name
	return !hasData && !isTarget
}
