package storage

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The most rows that the name of one storage worker can have. The status of the node reads many of them.
const (
	// maxDisksPerWorker allows for a replaced disk beside each current one.
	maxDisksPerWorker = 2 * contract.MaxDisks
	// maxCopiesPerWorker is two for each proof that a worker can hold.
	maxCopiesPerWorker = 16384
	// maxKeylessPerWorker is for copies of identities that the node does not know.
	maxKeylessPerWorker = 2048
	// maxProcessesPerWorker is for its reports. Workers without disks may share the name of their machine.
	maxProcessesPerWorker = 64
)

// The most rows of all workers together.
const (
	maxDisks = 1 << 14
	// maxCopies stops only copies of identities that the node does not know.
	maxCopies = 1 << 17
)

// usage is what a storage worker has in the inventory, beside the rows that its announcement replaces.
type usage struct {
	// HasDisk is set if that disk is known at its place. NameInUse is set if another process runs with the same name.
	HasDisk, NameInUse     bool
	Disks, Copies, Keyless int
	// These are of all workers.
	AllDisks, AllCopies int
}

// admit keeps an announcement within the limits of its worker, and reports whether it has left out copies for that. The
// error is Conflict if the disk is refused. A disk that the name has already is accepted from any process, because a
// worker that was killed must be able to start again at once.
func (ctl *Controller) admit(ctx context.Context, r *announcement) (isCutShort bool, _ error) {
	if r.Vacant { // it adds no row
		return false, nil
	}
	ids := slicesx.Map(r.Copies, func(c *contract.Copy) wire.NodeID { return c.Data.Node })
	known, err := store.Set[wire.NodeID](ctx, ctl.db, statement("known_identities"), ids)
	if err != nil {
		return false, fmt.Errorf("count the rows of a worker: %w", err)
	}
	name := r.Worker.Name
	used, err := store.Query[usage](ctx, ctl.db, statement("worker_usage"), pgx.StrictNamedArgs{
		"place_prefix": name + ":", "disk": r.Disk, "place": r.Place, "worker": r.Worker.Process(),
		"announced": len(ids), "pending": r.Pending,
		"has_keyless": slices.ContainsFunc(ids, func(id wire.NodeID) bool { return !known[id] }),
	}).One()
	switch {
	case err != nil:
		return false, fmt.Errorf("count the rows of a worker: %w", err)
	case !used.HasDisk && used.NameInUse:
		return false, bus.Errorf(bus.Conflict,
			"another storage worker is running with the name %q; give each a unique name", name)
	case !used.HasDisk && (used.Disks >= maxDisksPerWorker || used.AllDisks >= maxDisks):
		return false, bus.Errorf(bus.Conflict, "the worker already has %d disks, and the node has %d; "+
			`remove old ones with "smeshery disk forget"`, used.Disks, used.AllDisks)
	}

	announced := len(r.Copies)
	r.Copies = used.takeWithinLimits(r.Copies, known)
	if len(r.Copies) == announced {
		return false, nil
	}
	r.Status.Warning = fmt.Sprintf("%d directories are ignored: a worker may have %d, and %d of them without a key",
		announced-len(r.Copies), maxCopiesPerWorker, maxKeylessPerWorker)
	return true, nil
}

// takeWithinLimits returns the copies that fit. Those of known identities go first.
func (u *usage) takeWithinLimits(copies []contract.Copy, known map[wire.NodeID]bool) (taken []contract.Copy) {
	hasRoom := func() bool { return u.Copies+len(taken) < maxCopiesPerWorker }
	for _, c := range copies {
		if known[c.Data.Node] && hasRoom() {
			taken = append(taken, c)
		}
	}
	for _, c := range copies {
		admitsKeyless := u.Keyless < maxKeylessPerWorker && u.AllCopies+len(taken) < maxCopies
		if !known[c.Data.Node] && hasRoom() && admitsKeyless {
			taken = append(taken, c)
			u.Keyless++
		}
	}
	return taken
}
