package postworker

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// longProof is the age of a proof from which an initialization on its disk leaves the engine to another disk.
const longProof = 5 * time.Minute

// offer is what a lane can take now.
type offer struct {
	// request lacks the disks.
	request contract.AcquireRequest
	disks   []*disk
	// isPartial is set if some task could have to wait for the lane's jobs.
	isPartial bool
}

// offerOf returns what a lane can take beside the jobs that it has.
func (s *Service) offerOf(l *lane, jobs []*job) offer {
	o := offer{disks: s.disks.list()}
	o.request.Kinds = []contract.TaskKind{l.kind}
	o.request.Max = uint32(l.maxJobs - len(jobs))
	switch {
	case l.kind == contract.PostInit:
		o.request.Proving = s.running.disksProvingFor(longProof)
		o.describeInits(jobs, s.cfg.Inits)
	case l.kind == contract.PostCheck:
		o.describeChecks(jobs, l.perDevice)
	case l.perDevice > 0:
		o.omitFullDevices(jobs, l.perDevice)
	default:
		return o
	}
	o.request.Max = min(o.request.Max, 1) // each task changes the next offer
	return o
}

func (o *offer) omitFullDevices(jobs []*job, perDevice int) {
	held := make(map[string]int)
	for _, j := range jobs {
		if j.disk != nil {
			held[j.disk.device()]++
		}
	}
	all := o.disks
	o.disks = slices.DeleteFunc(slices.Clone(all), func(d *disk) bool { return held[d.device()] >= perDevice })
	o.isPartial = len(o.disks) < len(all)
}

// describeChecks counts only samples as the jobs of a device. Moves wait for samples, while an operator's check can
// take days, and goes after all copies.
func (o *offer) describeChecks(jobs []*job, perDevice int) {
	var samples []*job
	checked := make(map[string]bool)
	for _, j := range jobs {
		if choreKindOf(j.task) != postdata.Checking {
			samples = append(samples, j)
		} else if j.disk != nil {
			checked[j.disk.device()] = true
		}
	}
	o.omitFullDevices(samples, perDevice)
	for _, d := range o.disks {
		if checked[d.device()] {
			o.request.Checking = append(o.request.Checking, contract.DiskName(d.offeredSecret()))
			o.isPartial = true
		}
	}
}

// describeInits says what the initializations occupy. All disks stay in the offer, because data may have to wait for a
// disk on which it can prove in time.
func (o *offer) describeInits(jobs []*job, engineSlots int) {
	computing := 0
	for _, j := range jobs {
		if j.task.WithoutEngine {
			o.request.Copying = append(o.request.Copying, j.occupiedDisks()...)
		} else {
			computing++
		}
	}
	o.request.WithoutEngine = computing >= engineSlots
	o.isPartial = o.request.WithoutEngine || len(o.request.Copying)+len(o.request.Proving) > 0
}

// resource is what sets the pace of a copy at the moment.
type resource = int32

const (
	onDisks resource = iota
	onSource
	onEngine
)

// occupiedDisks returns the names of the disks that a copy keeps from other copies. It keeps a source for which it
// waits, since the next copy would wait there as well.
func (j *job) occupiedDisks() []string {
	switch waits := j.waits.Load(); {
	case waits == onEngine:
		return nil
	case waits == onSource, j.task.SourceRate > 0:
		return []string{j.task.SourceDisk}
	default:
		return []string{j.task.SourceDisk, j.task.Disk}
	}
}

// setWaiting records what a copy waits for. If that frees a disk, its lane asks for another task.
func (j *job) setWaiting(on resource) {
	if before := j.waits.Swap(on); before != on && on != onDisks {
		j.lane.notified.Notify()
	}
}
