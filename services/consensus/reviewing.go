package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
)

// reviewedLayers is the number of layers over which the refused weight is averaged.
const reviewedLayers = 6

// maxRefusedWeight is the share of the weight that an adversary may have.
const maxRefusedWeight = 1.0 / 3

// runReviews reports after each layer how much weight was refused, and has the ballots fetched again that a limit has
// delayed, until ctx ends.
func (t *leadership) runReviews(ctx context.Context) {
	var refused [reviewedLayers]map[proposal.Rule]float64
	defer t.metrics.duties.refused.Reset()
	for n := 0; t.layerEnded.Sleep(ctx, actor.Never) == nil; n++ {
		review := t.engine.Review(t.calendar.LayerAt(t.clock.Now()) - 1)
		refused[n%reviewedLayers] = review.Refused
		rule, share := meanRefused(refused[:])
		t.metrics.duties.refused.Reset()
		t.metrics.duties.refused.WithLabelValues(string(rule)).Set(share)
		t.health.Set(share > maxRefusedWeight, health.Finding{
			Code: health.VotesRefused, Subject: "This node is rejecting more than a third of the network's votes",
			Err: fmt.Errorf("most of them break the rule %s", rule),
		})
		t.fetchDelayed(ctx, review.Delayed)
	}
}

// meanRefused returns the refused share of the weight of some layers, and the rule that caused most of it.
func meanRefused(layers []map[proposal.Rule]float64) (mainRule proposal.Rule, mean float64) {
	byRule := make(map[proposal.Rule]float64)
	for _, layer := range layers {
		sum := 0.0
		for rule, share := range layer {
			sum += share
			byRule[rule] += share
			if byRule[rule] > byRule[mainRule] {
				mainRule = rule
			}
		}
		mean += min(sum, 1) / float64(len(layers)) // one layer must not decide, however lucky an identity is in it
	}
	return mainRule, mean
}

// fetchDelayed fetches one ballot after the other, because each set counts as the largest until it has arrived. One
// that is not available now is fetched when another depends on it, or if votes do not decide its layer.
func (t *leadership) fetchDelayed(ctx context.Context, ballots []wire.Hash32) {
	ctx, cancel := context.WithTimeout(ctx, t.cfg.Network.LayerDuration)
	defer cancel()
	for i := 0; i < len(ballots) && ctx.Err() == nil; i++ {
		one, cancel := context.WithTimeout(ctx, t.cfg.Network.LayerDuration/4)
		_, _ = bus.Request(one, t.deps.Bus, contract.Fetch(wire.HintBallot),
			contract.FetchRequest{Hashes: ballots[i : i+1]})
		cancel()
	}
}
