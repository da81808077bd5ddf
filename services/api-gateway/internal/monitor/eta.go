package monitor

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// extrapolate sets ETA and Late of the tasks that continue at their speed, and of the initializations that follow them.
// Only package outlook forecasts the proofs for ATXs.
func (f *facts) extrapolate(all []*pb.Task) {
	var speed, ahead float64
	left := func(t *pb.Task) float64 { return max(0, float64(t.Progress.Total)-float64(t.Progress.Done)) }
	expect := func(t *pb.Task, work, perSecond float64) {
		eta := f.now.Add(timeFor(work, perSecond))
		t.Progress.Eta, t.Late = timestamppb.New(eta), t.Deadline != nil && eta.After(t.Deadline.AsTime())
	}
	for i, t := range all {
		if t.Progress.PerSecond > 0 {
			if expect(t, left(t), t.Progress.PerSecond); f.tasks[i].Kind == contract.PostInit {
				speed, ahead = speed+t.Progress.PerSecond, ahead+left(t)
			}
		}
	}
	for i, t := range all {
		if f.tasks[i].Kind == contract.PostInit && t.Ended == nil && t.Progress.Eta == nil && speed > 0 {
			ahead += left(t)
			expect(t, ahead, speed)
		}
	}
}

// timeFor returns at most a century, so that the duration does not overflow.
func timeFor(work, perSecond float64) time.Duration {
	const century = 100 * 365 * 24 * time.Hour
	return time.Duration(min(work/perSecond*float64(time.Second), float64(century)))
}
