package monitor

import (
	"cmp"
	"context"
	"slices"
	"sync"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// firstPaidEpoch is the first one that ATXs can have as their target.
	firstPaidEpoch = 2
	// recentATXs are those for the last, the present and the next epoch, and one before them.
	recentATXs = 4
)

var issuance = sync.OnceValue(rewards.NewSchedule)

// income is what the identities earn and lose in the epochs around the present one (ADR 0061).
type income struct {
	identities map[wire.NodeID][]*pb.Income
	total      []*pb.Income
	poets      []*pb.PoetRound
}

// incomeRows are the rows from which an income follows, beside facts and earnings.
type incomeRows struct {
	*facts
	earned        *earnings
	weights       []activation.EpochWeight
	rounds        []activation.PoetRound
	atxs          map[wire.NodeID][]activation.LocalATX
	interruptions map[wire.NodeID][]activation.Interruption
}

// readIncome needs facts that were read before the call. With newer ones, an identity could have left an ATX behind
// that the rows do not have yet.
func (e *earnings) readIncome(ctx context.Context, q store.Querier, f *facts) error {
	r := &incomeRows{
		facts: f, earned: e, atxs: make(map[wire.NodeID][]activation.LocalATX, len(f.steps)),
		interruptions: make(map[wire.NodeID][]activation.Interruption),
	}
	first := max(e.epoch, firstPaidEpoch+1) - 1
	var e1, e2 error
	r.weights, e1 = activation.EpochWeights(ctx, q, first)
	r.rounds, e2 = activation.PoetRounds(ctx, q, first)
	atxs, e3 := activation.LocalATXs(ctx, q, recentATXs)
	stops, e4 := activation.Interruptions(ctx, q, f.network.Clock().Start(f.network.FirstLayer(first-2)))
	if err := cmp.Or(e1, e2, e3, e4); err != nil {
		return err
	}
	for _, a := range atxs {
		r.atxs[a.Node] = append(r.atxs[a.Node], a)
		if a.Target == e.epoch {
			e.weights[a.Node] = a.Weight
		}
	}
	for _, i := range stops {
		r.interruptions[i.Node] = append(r.interruptions[i.Node], i)
	}
	e.income = income{identities: make(map[wire.NodeID][]*pb.Income, len(f.steps)), poets: r.poets()}
	for target := first; target <= e.epoch+2; target++ {
		claims := r.claims(target)
		if err := r.explain(ctx, q, target, claims); err != nil {
			return err
		}
		// That epoch matters so early because a late proof loses it.
		if total, each := r.value(target, claims); target <= e.epoch+1 || slices.ContainsFunc(claims, isMissed) {
			e.income.total = append(e.income.total, total)
			for n, i := range each {
				e.income.identities[f.steps[n].Node] = append(e.income.identities[f.steps[n].Node], i)
			}
		}
	}
	return nil
}

// subsidyOf returns that of the layers of an epoch that come after a layer.
func subsidyOf(n *network.Params, epoch wire.EpochID, after wire.LayerID) float64 {
	index := func(layer wire.LayerID) uint32 {
		return uint32(max(layer, after+1, n.EffectiveGenesis()+1) - n.FirstEffectiveGenesis())
	}
	return float64(issuance().Between(index(n.FirstLayer(epoch)), index(n.FirstLayer(epoch+1))))
}

func (r *incomeRows) weightOf(target wire.EpochID) (w activation.EpochWeight) {
	if i := slices.IndexFunc(r.weights, func(w activation.EpochWeight) bool { return w.Target == target }); i >= 0 {
		return r.weights[i]
	}
	return w
}

// ticksOf returns the network's mean for a target epoch, and the most of that and the ticks of the node's PoETs. The
// network's maximum would be no yardstick: one PoET that runs for two epochs has twice the ticks.
func (r *incomeRows) ticksOf(target wire.EpochID) (mean, best uint64) {
	if w := r.weightOf(target); w.Units > 0 {
		mean = uint64(w.Weight / w.Units)
	}
	best = mean
	for _, round := range r.rounds {
		if round.Target == target {
			best = max(best, round.Ticks)
		}
	}
	return mean, best
}

func (r *incomeRows) poets() (out []*pb.PoetRound) {
	for _, round := range r.rounds {
		if !slices.ContainsFunc(out, func(p *pb.PoetRound) bool { return p.Poet == round.Poet }) {
			p := &pb.PoetRound{Poet: round.Poet, Epoch: uint32(round.Target), Ticks: round.Ticks}
			p.NetworkTicks, p.BestTicks = r.ticksOf(round.Target)
			out = append(out, p)
		}
	}
	slices.SortStableFunc(out, func(a, b *pb.PoetRound) int { return cmp.Compare(b.Ticks, a.Ticks) })
	return out
}

// value returns the income of an epoch in total, and for each claim. Lost weight is worth what it would have earned
// beside all other weight.
func (r *incomeRows) value(target wire.EpochID, claims []claim) (total *pb.Income, each []*pb.Income) {
	all := r.weightOf(target).Weight
	lost := 0.0
	for _, c := range claims {
		lost += c.lost
		if !c.published {
			all += c.weight
		}
	}
	least := 1.0
	if present, known := r.weightOf(r.earned.epoch), r.weightOf(target); target > r.earned.epoch && present.Units > 0 {
		// Most ATXs may be still to come. Only the units tell how many, because ticks differ between epochs.
		least = max(least, known.Weight+present.Weight*max(0, 1-known.Units/present.Units))
	}
	subsidy := subsidyOf(r.network, target, 0)
	past := r.earned.of(target)
	total = &pb.Income{Epoch: uint32(target)}
	each = make([]*pb.Income, len(claims))
	var coming float64
	for n, c := range claims {
		i := &pb.Income{Epoch: uint32(target), Paid: past.byNode[r.steps[n].Node]}
		r.divide(i, &r.steps[n], subsidy*c.weight/max(all, least))
		lose(i, string(c.cause), uint64(subsidy*c.lost/max(all+lost, least)))
		each[n] = i
		coming = coming + float64(i.Expected)
	}
	// A layer pays its subsidy once, however many of the pending eligibilities it has.
	possible := min(subsidyOf(r.network, target, r.earned.paidUntil)/max(coming, 1), 1)
	for _, i := range each {
		i.Expected = i.Paid + uint64(float64(i.Expected)*possible)
		total.Paid = total.Paid + i.Paid
		total.Expected = total.Expected + i.Expected
		for _, l := range i.Losses {
			lose(total, l.Cause, l.Amount)
		}
	}
	return total, each
}

// divide adds the parts of an ATX's worth that are still to come, and those that were lost.
func (r *incomeRows) divide(i *pb.Income, s *activation.IdentityStep, worth float64) {
	target := wire.EpochID(i.Epoch)
	layers := layersOf(r.network, target)
	slots := r.earned.slots[target]
	cause := func(reason fate) string {
		from := r.network.Clock().Start(layers.From)
		to := r.network.Clock().Start(layers.To + 1)
		if reason == notSigned && r.wasInterrupted(s.Node, halted, from, to) {
			return string(halted)
		}
		return string(reason)
	}
	if e := slots.of[s.Node]; e.GetTotal() > 0 {
		i.Expected += uint64(worth * float64(e.Pending) / float64(e.Total))
		for _, l := range e.Losses {
			lose(i, cause(fate(l.Reason)), uint64(worth*float64(l.Count)/float64(e.Total)))
		}
		return
	}
	// Without VRF proofs the layers of its eligibilities are unknown, so each layer counts for its part.
	now := min(max(r.network.Clock().LayerAt(r.now), layers.From), layers.To+1)
	passed := float64(now-layers.From) / float64(r.network.LayersPerEpoch)
	i.Expected += uint64(worth * (1 - passed))
	if i.Paid == 0 { // otherwise it has proposed on another node
		lose(i, cause(slots.unscheduled), uint64(worth*passed))
	}
}

func lose(i *pb.Income, cause string, amount uint64) {
	if amount == 0 {
		return
	}
	at := slices.IndexFunc(i.Losses, func(l *pb.LostIncome) bool { return l.Cause == cause })
	if at < 0 {
		at = len(i.Losses)
		i.Losses = append(i.Losses, &pb.LostIncome{Cause: cause})
	}
	i.Lost += amount
	i.Losses[at].Amount += amount
	i.Losses[at].Identities++
	slices.SortFunc(i.Losses, func(a, b *pb.LostIncome) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Cause, b.Cause))
	})
}
