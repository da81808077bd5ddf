package monitor

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The states of a copy that the monitor acts on. pb.Copy lists all.
const (
	// copyInUse is a sound copy from which its identity proves. It is not listed.
	copyInUse = ""
	// copyKeyless is a copy whose identity has no key on this node, and is not retired.
	copyKeyless = "keyless"
)

// addPlans decides the same plans as activation does for these rows, and shows them: how the data of each identity
// changes, which copies are unused or damaged, and how far each drain is.
func (v *FarmView) addPlans() {
	farm := v.rows.farmOf(v.rows.disks)
	plans := store.Column(v.rows.datasets, farm.Decide)
	for _, plan := range plans {
		v.addChange(plan)
		v.addCopies(plan)
		v.markDisksWithLargerCopies(plan)
	}
	slices.SortStableFunc(v.copies, func(a, b *pb.Copy) int { // spare copies come last
		return cmp.Or(trueFirst(!a.Spare, !b.Spare), cmp.Compare(a.Place, b.Place))
	})
	v.addDrains(farm, plans)
}

func (v *FarmView) addChange(plan *inventory.Plan) {
	storage := v.Identity(plan.Observed.Node).GetStorage()
	if storage == nil {
		return
	}
	storage.Change = plan.Change
	storage.Unconfirmed = plan.Unconfirmed
	if v.unschedulable[plan.OpenInit().ID] {
		storage.Change += "; no disk that it may use has the room"
	}
}

func (v *FarmView) addCopies(plan *inventory.Plan) {
	for _, dataCopy := range plan.Copies {
		if dataCopy.Reachable && v.copyState(plan, dataCopy) != copyInUse {
			v.copies = append(v.copies, v.describeCopy(plan, dataCopy))
		}
	}
}

// markDisksWithLargerCopies handles a degraded identity, which has fallen back to a copy below its full size. It still
// needs each disk that has a larger complete copy, unless that disk is being drained.
func (v *FarmView) markDisksWithLargerCopies(plan *inventory.Plan) {
	degraded := plan.Used != nil && plan.Units < plan.FullUnits
	if !degraded {
		return
	}
	for _, dataCopy := range plan.Copies {
		disk := v.disks[dataCopy.Disk]
		if disk == nil || disk.row != dataCopy.On { // the copy is on an unknown disk, or on a clone
			continue
		}
		larger := dataCopy.Complete && dataCopy.Units > plan.Units
		if larger && !disk.isDraining() {
			disk.needed = true
		}
	}
}

// addDrains shows for each draining disk how many of its bytes are safe on other disks, and what blocks the rest.
func (v *FarmView) addDrains(farm *inventory.Farm, plans []*inventory.Plan) {
	for i, disk := range v.work.Disks {
		row := &v.rows.disks[i]
		if !row.Draining {
			continue
		}
		removal := farm.Removal(row, plans)
		total := max(row.DrainUnits*farm.Unit, removal.Left)
		disk.Drain = &pb.Progress{Done: total - removal.Left, Total: total}
		disk.DrainObstacle = removal.Obstacle
	}
}

// copyState classifies a copy for the API. The first case that applies decides.
func (v *FarmView) copyState(plan *inventory.Plan, dataCopy *inventory.Copy) string {
	dataset := plan.Observed
	inUse := dataCopy == plan.Used
	wrongCommitment := dataset.Bound != wire.ATXID{} && dataCopy.Commitment != dataset.Bound
	switch {
	case dataCopy.Invalid, wrongCommitment:
		return "invalid"
	case dataset.Signing.State() == signing.Retired:
		return "retired"
	case v.rows.isKeyMissing(dataset.Node):
		return copyKeyless
	case dataCopy.Failure != "", inUse && plan.UnavailableReason != "":
		return "damaged"
	case inUse:
		return copyInUse
	case !dataCopy.Complete:
		return "partial"
	default:
		return "duplicate"
	}
}

// describeCopy converts a copy. Its note says whether it may be deleted, and what is wrong with it.
func (v *FarmView) describeCopy(plan *inventory.Plan, dataCopy *inventory.Copy) *pb.Copy {
	out := &pb.Copy{
		Place:     placeOf(dataCopy.On),
		Directory: dataCopy.Dir,
		State:     v.copyState(plan, dataCopy),
		Bytes:     dataCopy.Bytes,
		Verified:  optionalTimestamp(dataCopy.Verified),
		Spare:     dataCopy.NeededBecause == "",
	}
	if owner := plan.Observed.Node; owner != (wire.NodeID{}) {
		out.Identity = hex.EncodeToString(owner[:])
		out.IdentityName = v.Identity(owner).GetName()
	}
	if out.Spare {
		out.Note = `its labels can be deleted with "smeshery post reset"` // unlike rm, that keeps a key beside them
	} else {
		out.Note = "keep it: " + dataCopy.NeededBecause
	}
	if flaw := cmp.Or(dataCopy.Flaw, dataCopy.Failure); flaw != "" {
		out.Note += "; " + strings.TrimPrefix(flaw, dataCopy.Dir+": ")
	}
	return out
}
