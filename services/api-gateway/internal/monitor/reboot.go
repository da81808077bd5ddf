package monitor

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

// rebootTime is how long a machine is expected to stay away. In networks with short gaps it is half a gap.
const rebootTime = time.Hour

// addDueProofs adds the next proofs of a disk to the busy period of its machine. The proofs of a dead disk must not
// hold up its repair. But they do count while only the worker is away, which may be back in a moment
// unless it is locked out.
func (v *FarmView) addDueProofs(machine *pb.StorageWorker, row *farm.Disk) {
	if _, isBarred := v.rows.lockout(row.Place.Worker); isBarred || !row.Available() || !v.isNeeded(row) {
		return
	}
	for _, step := range v.disks[row.Name].smeshing {
		if step.Step == activation.StepProve && !v.rows.gapCloses(step).After(v.rows.now) {
			machine.ProofsOverdue++
		}
		from, until := v.rows.busyPeriod(step)
		addBusyPeriod(machine, from, until, v.rows.now)
	}
}

// addBusyPeriod keeps the earliest period of a machine, and extends it to the end of each period that has begun.
func addBusyPeriod(machine *pb.StorageWorker, from, until, now time.Time) {
	if machine.BusyFrom == nil || from.Before(machine.BusyFrom.AsTime()) {
		machine.BusyFrom = timestamppb.New(from)
		if machine.ProofsDue == 0 {
			machine.BusyUntil = timestamppb.New(until)
		}
	}
	if isDue := !from.After(now); !isDue {
		return
	}
	machine.ProofsDue++
	if until.After(machine.BusyUntil.AsTime()) {
		machine.BusyUntil = timestamppb.New(until)
	}
}

// busyPeriod returns when a reboot would put the next proof of an identity at risk.
func (r *farmRows) busyPeriod(step *activation.IdentityStep) (from, until time.Time) {
	identity := r.nextProof(step, nil)
	if step.Step == activation.StepWaitSync || step.Step == activation.StepWaitData {
		identity.Pending = r.scheduled[step.Node].Pending // these steps hide whether the proof is made
	}
	model := outlook.Node{Network: r.network, Schedules: r.schedules}
	window := model.NextWindow(&identity, r.now)
	return window.Opens.Add(-min(rebootTime, window.Schedule.CycleGap/2)), window.Closes
}
