package missed

import (
	"cmp"
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Node is the node whose identities are examined.
type Node struct {
	Network   *network.Params
	Schedules schedule.Set
	// Started is when this process has started.
	Started time.Time
}

// PastEpochs is how many publish epochs before the current one Find examines.
const PastEpochs = 2

// CanPublish reports whether an identity works on the ATX of a publish epoch, or can still register for it. pending is
// the publish epoch of its stored challenge, and calendar has the times of its next registration.
func CanPublish(
	step *activation.IdentityStep, pending, publish wire.EpochID, calendar atx.Calendar, now time.Time,
) bool {
	if publish < calendar.EpochAt(now) {
		return false
	}
	worksOn := cmp.Or(step.Publish, pending)
	return worksOn == publish || worksOn < publish && now.Before(calendar.RoundStart(publish))
}

// Find returns the recently missed ATXs that have no stored cause. An identity misses none before it has begun to work
// on its first one.
func (n *Node) Find(ctx context.Context, q store.Querier, now time.Time) ([]activation.MissedATX, error) {
	candidates, calendars, err := n.unpublishable(ctx, q, now)
	if err != nil || len(candidates) == 0 {
		return nil, err
	}
	histories, err := activation.UnexplainedATXs(ctx, q, candidates)
	if err != nil {
		return nil, err
	}
	// An identity registers in the epoch before it publishes, so an interruption matters from then on.
	since := atx.CalendarOf(n.Network).EpochStart(n.firstEpoch(now) - 1)
	interruptions, err := activation.Interruptions(ctx, q, since)
	if err != nil {
		return nil, err
	}
	found := make([]activation.MissedATX, len(histories))
	for i := range histories {
		h := &histories[i]
		cause := causeOf(h, interruptions[h.Node], calendars[h.Node], n.Started)
		found[i] = activation.MissedATX{Node: h.Node, Publish: h.Publish, Cause: cause}
	}
	return found, nil
}

func (n *Node) firstEpoch(now time.Time) wire.EpochID {
	return max(atx.CalendarOf(n.Network).EpochAt(now), PastEpochs+1) - PastEpochs
}

// unpublishable returns the recent publish epochs in which each identity can no longer publish, whether it has or not.
func (n *Node) unpublishable(
	ctx context.Context, q store.Querier, now time.Time,
) (all []activation.DueATX, calendars map[wire.NodeID]atx.Calendar, _ error) {
	steps, err := activation.Steps(ctx, q)
	if err != nil {
		return nil, nil, err
	}
	scheduled, err := activation.Schedules(ctx, q)
	if err != nil {
		return nil, nil, err
	}
	calendars = make(map[wire.NodeID]atx.Calendar, len(steps))
	for i := range steps {
		step := &steps[i]
		if step.Step == activation.StepRetired { // another node has it, or the network ignores it
			continue
		}
		stored := scheduled[step.Node]
		calendar := n.Schedules.Next(&stored.State).Calendar(n.Network)
		calendars[step.Node] = calendar
		for publish := n.firstEpoch(now); publish <= calendar.EpochAt(now)+1; publish++ {
			if !CanPublish(step, stored.Pending, publish, calendar, now) {
				closes := calendar.RoundStart(publish)
				all = append(all, activation.DueATX{Node: step.Node, Publish: publish, Closes: closes})
			}
		}
	}
	return all, calendars, nil
}

// NextDeadline returns when the next registration closes in any schedule, or when the epoch ends if that is earlier.
func (n *Node) NextDeadline(now time.Time) time.Time {
	common := atx.CalendarOf(n.Network)
	epoch := common.EpochAt(now)
	next := common.PublishEnds(epoch)
	for _, s := range n.Schedules.All {
		for _, publish := range []wire.EpochID{max(epoch, 1), epoch + 1} {
			if closes := s.Calendar(n.Network).RoundStart(publish); closes.After(now) && closes.Before(next) {
				next = closes
			}
		}
	}
	return next
}
