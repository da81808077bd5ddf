package interop

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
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

// Measure compares the processor time of both programs in the first two epochs with ballots. The figures count only if
// the nodes have done the same work, so it checks that too.
func Measure(ctx context.Context, network *testnet.Network, dir string) (r Report) {
	n := &checker{network, dir}
	params := network.Params()
	first := params.Epoch(params.EffectiveGenesis() + 1)
	_ = actor.Sleep(ctx, time.Until(n.start(first))) // if ctx ends, the checks fail
	before := sampleTimes(n.members())
	_ = actor.Sleep(ctx, time.Until(n.start(first+2)))
	r = append(r, Check{Name: "processor", Found: sampleTimes(n.members()).since(before)})

	soon := time.Now().Add(time.Minute)
	r.check(ctx, "agreement", soon, func(ctx context.Context) (string, error) {
		return n.agree(ctx, params.FirstLayer(first), params.FirstLayer(first+2)-1)
	})
	r.check(ctx, "rewards", soon, func(ctx context.Context) (string, error) {
		return n.rewarded(ctx, n.members(), params.FirstLayer(first))
	})
	r.check(ctx, "processes", soon, func(context.Context) (string, error) { return n.uninterrupted() })
	return r
}
