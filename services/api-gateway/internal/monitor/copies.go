package monitor

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/fvbommel/sortorder"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// The states of a copy that the monitor acts on. pb.Copy lists all.
const (
	// copyInUse is a sound copy from which its identity proves. It is not listed.
	copyInUse = ""
	// copyKeyless is a copy whose identity has no key on this node, and is not retired.
	copyKeyless = "keyless"
	copyInvalid = "invalid"
	copyDamaged = "damaged"
	copyPartial = "partial"
)

// IsFaulty reports whether something is wrong with a copy, which is not so for one that a move writes or leaves behind.
func IsFaulty(dataCopy *pb.Copy) bool {
	return slices.Contains([]string{copyKeyless, copyInvalid, copyDamaged}, dataCopy.State)
}

// addPlans decides the same plans as activation does for these rows, and shows them: how the data of each identity
// changes, which copies are unused or damaged, and how far each drain is.
func (v *FarmView) addPlans() {
	planner := v.rows.farmOf(v.rows.disks)
	plans := slicesx.Map(v.rows.datasets, planner.Decide)
	for _, plan := range plans {
		v.addChange(plan)
		v.addCopies(plan)
		v.markDisksWithLargerCopies(plan)
	}
	slices.SortStableFunc(v.copies, func(a, b *pb.Copy) int { // spare copies come last
		return cmp.Or(slicesx.TrueFirst(!a.Spare, !b.Spare), sortorder.NaturalCompare(a.Place, b.Place))
	})
	v.addDrains(planner, plans)
}

func (v *FarmView) addChange(plan *inventory.Plan) {
	storage := v.Identity(plan.Observed.Node).GetStorage()
	if storage == nil {
		return
	}
	storage.Change = plan.Change
	storage.Unconfirmed = plan.Unconfirmed
	if v.unschedulable[plan.OpenInit().ID] {
		storage.Change += "; no disk that it may use has enough free space"
	}
}

func (v *FarmView) addCopies(plan *inventory.Plan) {
	for _, dataCopy := range plan.Copies {
		state := v.copyState(plan, dataCopy)
		isBeingWritten := state == copyPartial && plan.OpenInit().ID != 0 && dataCopy.On == plan.Destination()
		if dataCopy.Reachable && state != copyInUse && !isBeingWritten {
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
func (v *FarmView) addDrains(planner *inventory.Farm, plans []*inventory.Plan) {
	for i, disk := range v.work.Disks {
		row := &v.rows.disks[i]
		if !row.Draining {
			continue
		}
		removal := planner.Removal(row, plans)
		total := max(row.DrainUnits*planner.Unit, removal.Left)
		disk.Drain = &pb.Progress{Done: total - removal.Left, Total: total}
		disk.DrainObstacle = triage.PlainText(removal.Obstacle)
		disk.DrainVerifying = uint32(removal.Verifying)
		disk.Drain.PerSecond = v.rows.bytesLeavingPerSecond(row)
		if disk.Drain.PerSecond > 0 {
			end := outlook.End(v.rows.now, float64(removal.Left), disk.Drain.PerSecond)
			disk.Drain.Eta = timestamppb.New(end)
		}
	}
}

// bytesLeavingPerSecond returns the current speed of all moves off a disk.
func (r *farmRows) bytesLeavingPerSecond(disk *farm.Disk) (speed float64) {
	for _, task := range r.openTasks(contract.PostInit) {
		if task.Disk == disk.Name && r.isRunning(task) {
			speed += task.PerSecond * post.LabelSize
		}
	}
	return speed
}

// copyState classifies a copy for the API. The first case that applies decides.
func (v *FarmView) copyState(plan *inventory.Plan, dataCopy *inventory.Copy) string {
	dataset := plan.Observed
	inUse := dataCopy == plan.Used
	wrongCommitment := dataset.Bound != wire.ATXID{} && dataCopy.Commitment != dataset.Bound
	switch {
	case dataCopy.Invalid, wrongCommitment:
		return copyInvalid
	case dataset.Signing.State() == signing.Retired:
		return "retired"
	case v.rows.isKeyMissing(dataset.Node):
		return copyKeyless
	case dataCopy.Failure != "", inUse && plan.UnavailableReason != "":
		return copyDamaged
	case inUse:
		return copyInUse
	case !dataCopy.Complete:
		return copyPartial
	default:
		return "duplicate"
	}
}

// describeCopy converts a copy. Its note says what becomes of it, and what is wrong with it.
func (v *FarmView) describeCopy(plan *inventory.Plan, dataCopy *inventory.Copy) *pb.Copy {
	out := &pb.Copy{
		Place:     placeOf(dataCopy.On),
		Directory: dataCopy.Dir,
		State:     v.copyState(plan, dataCopy),
		Bytes:     dataCopy.Bytes,
		Verified:  optionalTimestamp(dataCopy.Verified),
		Spare:     dataCopy.Need == inventory.Spare,
		Note:      noteOn(plan, dataCopy),
	}
	if owner := plan.Observed.Node; owner != (wire.NodeID{}) {
		out.Identity = hex.EncodeToString(owner[:])
		out.IdentityName = v.Identity(owner).GetName()
	}
	if flaw := cmp.Or(dataCopy.Flaw, dataCopy.Failure); flaw != "" {
		out.Note += "; " + strings.TrimPrefix(flaw, dataCopy.Dir+": ")
	}
	return out
}

// noteOn never tells an operator to delete files. Only the node can verify that a copy is spare when it deletes it.
func noteOn(plan *inventory.Plan, dataCopy *inventory.Copy) string {
	isConfirmed := dataCopy.Deletable > 0
	switch {
	case !dataCopy.IsRedundant(), dataCopy.Obstacle != "":
		return "keep it: " + dataCopy.NeededBecause
	case !dataCopy.CanBeHidden():
		return "keep it: " + whyNotHidden(dataCopy)
	case dataCopy.Bytes == 0:
		return "it has no labels"
	case dataCopy == plan.Verifying && isConfirmed:
		return "the node is verifying the active copy without it, and will then delete it"
	case dataCopy == plan.Verifying:
		return "the node is verifying the active copy without it"
	case isConfirmed && plan.AwaitsAdoption():
		return "keep it: " + dataCopy.NeededBecause
	case isConfirmed:
		return "the node will delete it after verifying the active copy, which is waiting for a sample check or a proof"
	default:
		return `"smeshery disk prune ` + shell.Quote(dataCopy.Place) +
			`" verifies the active copy without it, and then deletes it`
	}
}

func whyNotHidden(dataCopy *inventory.Copy) string {
	if !dataCopy.Reachable {
		return "no running worker has its disk"
	}
	return "its disk is not writable"
}
