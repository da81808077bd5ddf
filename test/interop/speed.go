package interop

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LongLayers is the configuration of a fastnet with mainnet's times within a layer. Its epochs have only two layers,
// since no block is made in the first two epochs. Its PoET works for one minute of each. As in fastnet, both
// programs list the ATXs of their peers each second.
const LongLayers = `{
  "main": {"layer-duration": "5m", "layers-per-epoch": 2, "regossip-atx-interval": "2h"},
  "hare3": {"preround-delay": "25s", "round-duration": "12s"},
  "hare-eligibility": {"eligibility-confidence-param": 1},
  "poet": {"phase-shift": "9m", "cycle-gap": "9m", "grace-period": "1m"},
  "syncer": {"interval": "1m"}
}`

// repeats is the number of measurements of which a result is the median.
const repeats = 3

// MeasureCPUTime compares the CPU time of both programs in periods of some epochs, from the first ballots on.
// The figures count only if the nodes have done the same work, so it checks that too.
func MeasureCPUTime(ctx context.Context, network *testnet.Network, dir string, epochs wire.EpochID) (r Report) {
	n := &checker{network, dir}
	params := network.Params()
	first := params.Epoch(params.EffectiveGenesis() + 1)
	end := first + repeats*epochs
	var samples []times
	for epoch := first; epoch <= end; epoch += epochs {
		_ = actor.Sleep(ctx, time.Until(n.start(epoch))) // if ctx ends, the checks fail
		samples = append(samples, sampleTimes(n.members()))
	}
	var ratios []float64
	for i := range repeats {
		period := samples[i+1].since(samples[i])
		ratios = append(ratios, period.ratio())
		r = append(r, Check{Name: "CPU time", Found: period.String()})
	}
	r = append(r, Check{Name: "CPU time", Found: fmt.Sprintf("the median is %.2f times as much", median(ratios))})

	soon := time.Now().Add(time.Minute)
	r.check(ctx, "agreement", soon, func(ctx context.Context) (string, error) {
		return n.agree(ctx, params.FirstLayer(first), params.FirstLayer(end)-1)
	})
	r.check(ctx, "rewards", soon, func(ctx context.Context) (string, error) {
		return n.rewarded(ctx, n.members(), params.FirstLayer(first))
	})
	r.check(ctx, "processes", soon, func(context.Context) (string, error) { return n.uninterrupted() })
	return r
}

// MeasureSync compares the times in which new nodes sync from the nodes of the other kind. Each pair joins when an
// epoch begins, and stays.
func MeasureSync(ctx context.Context, network *testnet.Network, dir string) (r Report) {
	n := &checker{network, dir}
	params := network.Params()
	founders := n.members()
	var ours, theirs []time.Duration
	for range repeats {
		next := params.Epoch(params.Clock().LayerAt(time.Now())) + 1
		_ = actor.Sleep(ctx, time.Until(n.start(next))) // if ctx ends, the check fails
		r.check(ctx, "sync", n.start(next+4), func(ctx context.Context) (string, error) {
			took, err := n.syncNewNodes(ctx, founders)
			ours = append(ours, took.smeshery)
			theirs = append(theirs, took.goSpacemesh)
			return took.String(), err
		})
	}
	medians := syncTimes{smeshery: median(ours), goSpacemesh: median(theirs)}
	return append(r, Check{Name: "sync", Found: "the medians of the " + medians.String()})
}

func median[T cmp.Ordered](values []T) T { return slices.Sorted(slices.Values(values))[len(values)/2] }
