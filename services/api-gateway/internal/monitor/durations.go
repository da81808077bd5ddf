package monitor

import (
	"context"
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// assumedGPULabels is the bytes of mainnet's labels that a graphics card computes in a second.
const assumedGPULabels = 3.2e6

// route is a move of package forecast, between disks of the node.
type route struct {
	from, to *farm.Disk
	passes   forecast.Move
}

// describeRoutes says how long some work on routes takes. rate is the operator's limit, or 0.
func (v *FarmView) describeRoutes(work string, routes []route, rate uint64) string {
	h := v.newHardware()
	var moves []forecast.Move
	for _, r := range routes {
		move := r.passes
		move.From = h.deviceWithData(r.from)
		move.To = h.device(r.to, move.From.Rate, "that the new disks are as fast as the old ones")
		if from, to := move.From.Machine, move.To.Machine; move.Copies && from != to {
			const bitsPerByte = 8
			h.assume("a network of " + humanize.SI(bitsPerByte*min(from.Link, to.Link), "bit/s"))
		}
		moves = append(moves, move)
	}
	return h.describe(work, forecast.New(v.rows.network.Post).MoveTime(moves, float64(rate)))
}

// DescribePruning says how long the verifications take after which some unused copies are deleted.
func (v *FarmView) DescribePruning(copies []Prunable) string {
	var routes []route
	for i := range copies {
		if r := copies[i].verification; r.to != nil {
			routes = append(routes, r)
		}
	}
	return v.describeRoutes("Verifying", routes, 0)
}

// DescribeChecking says how long it takes to check a share of the labels of some identities.
func (m *Monitor) DescribeChecking(ctx context.Context, ids []wire.NodeID, share float64) (text string, _ error) {
	snapshot, err := m.Complete(ctx)
	if err != nil {
		return "", err
	}
	err = m.node.Snapshot(ctx, func(q store.Querier) error {
		datasets, err := activation.Datasets(ctx, q, ids)
		if err != nil {
			return err
		}
		speeds, err := activation.SampleSpeeds(ctx, q)
		text = snapshot.describeChecking(datasets, share, speeds)
		return err
	})
	return text, err
}

func (v *FarmView) describeChecking(datasets []farm.Dataset, share float64, speeds map[string]float64) string {
	h := v.newHardware()
	var checks []forecast.Check
	for i := range datasets {
		data := &datasets[i]
		disk := v.disks[data.Disk]
		if disk == nil || !data.Complete {
			continue
		}
		check := forecast.Check{On: h.deviceWithData(disk.row), Units: data.Units, SampleRate: speeds[data.Disk]}
		if check.SampleRate == 0 {
			h.assume("typical seek times and CPUs where no sample was timed")
		} else if check.Seeks() {
			h.assume("typical CPUs for hard disks")
		}
		checks = append(checks, check)
	}
	return h.describe("Checking", forecast.New(v.rows.network.Post).CheckTime(checks, share))
}

// DescribeComputing says how long a storage worker needs for some bytes of new labels.
func (m *Monitor) DescribeComputing(
	ctx context.Context, snapshot *Snapshot, worker string, bytes uint64,
) (text string, err error) {
	err = m.node.Snapshot(ctx, func(q store.Querier) error {
		labelsPerSecond, err := activation.InitSpeed(ctx, q, worker+":")
		text = snapshot.describeComputing(worker, bytes, labelsPerSecond*post.LabelSize)
		return err
	})
	return text, err
}

func (v *FarmView) describeComputing(worker string, bytes uint64, bytesPerSecond float64) string {
	h := v.newHardware()
	work := "Computing"
	if waiting := v.bytesToCompute(worker); waiting > 0 {
		bytes += waiting
		work = fmt.Sprintf("Including the %s that this worker must compute first, computing", humanize.IBytes(waiting))
	}
	reason := ", as in this worker's last initializations"
	if bytesPerSecond == 0 {
		bytesPerSecond = assumedGPULabels
		reason = ", which is one typical GPU, because this worker has not computed any labels yet"
	}
	h.assume(humanize.SIWithDigits(bytesPerSecond, 1, "B/s") + reason)
	now := v.rows.now
	return h.describe(work, outlook.End(now, float64(bytes), bytesPerSecond).Sub(now))
}

// bytesToCompute returns what the open initializations on a storage worker still lack.
func (v *FarmView) bytesToCompute(worker string) (bytes uint64) {
	for disk, tasks := range v.unwritten {
		for _, task := range tasks {
			if disk.Place.Worker == worker && !v.isMove(task) {
				bytes += saturatingSub(uint64(task.Units)*v.rows.unitBytes(), task.Done*post.LabelSize)
			}
		}
	}
	return bytes
}
