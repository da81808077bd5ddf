package monitor

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// lane has the tasks of a kind that share a disk. Without a disk it has those of all disks.
type lane struct {
	kind contract.TaskKind
	disk string
}

// extrapolate sets ETA and Late of tasks, which are in the order of f.tasks. A running task continues at its own speed.
// Others end when their lane has done them and all work before them, at the speed of its running tasks.
func (f *facts) extrapolate(all []*pb.Task) {
	speed, ahead := make(map[lane]float64), make(map[lane]float64)
	left := func(p *pb.Progress) float64 { return float64(p.Total - min(p.Done, p.Total)) }
	for i, t := range all {
		if row := &f.tasks[i]; t.Progress.PerSecond > 0 {
			f.expect(t, left(t.Progress), t.Progress.PerSecond)
			lanes := []lane{{row.Kind, row.Disk}}
			if row.Kind == contract.PostInit { // new data goes to any disk
				lanes = append(lanes, lane{kind: row.Kind})
			}
			for _, l := range lanes {
				speed[l] += t.Progress.PerSecond
				ahead[l] += left(t.Progress)
			}
		}
	}
	for i, t := range all {
		if l := (lane{f.tasks[i].Kind, f.tasks[i].Disk}); t.Ended == nil && t.Progress.Eta == nil && speed[l] > 0 {
			ahead[l] += left(t.Progress)
			f.expect(t, ahead[l], speed[l])
		}
	}
}

func (f *facts) expect(t *pb.Task, work, perSecond float64) {
	eta := f.now.Add(timeFor(work, perSecond))
	t.Progress.Eta, t.Late = timestamppb.New(eta), t.Deadline != nil && eta.After(t.Deadline.AsTime())
}

// timeFor returns at most a century, so that the duration does not overflow.
func timeFor(work, perSecond float64) time.Duration {
	const century = 100 * 365 * 24 * time.Hour
	return time.Duration(min(work/perSecond*float64(time.Second), float64(century)))
}
