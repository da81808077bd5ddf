package monitor

import (
	"cmp"
	"context"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// epochEligibilities has the eligibilities of all local identities in an epoch.
type epochEligibilities struct {
	byIdentity map[wire.NodeID]*pb.Eligibilities
	// whyNotComputed is why an identity that has an ATX is missing in byIdentity.
	whyNotComputed outcome
	// The counts may be reused until they expire.
	expires time.Time
}

// readEligibilities counts the eligibilities of the last and the current epoch, and finds the losses in recent layers.
// With short epochs, these layers reach into earlier epochs, which are then read too.
func (e *earnings) readEligibilities(ctx context.Context, n *node.Node, now wire.LayerID, cached *earnings) error {
	firstRecentLayer := saturatingSub(now, problems.RecentLayers)
	firstRecentEpoch := n.Network.Epoch(firstRecentLayer)
	lastEpoch := saturatingSub(e.epoch, 1)
	for epoch := min(firstRecentEpoch, lastEpoch); epoch <= e.epoch; epoch++ {
		if old := cached.eligibilities[epoch]; time.Now().Before(old.expires) {
			e.eligibilities[epoch] = old
			continue
		}
		rows, err := readEligibilityRows(ctx, n, epoch, nil) // nil selects all identities
		if err != nil {
			return err
		}
		counts := e.countEligibilities(rows, firstRecentLayer)
		if epoch < firstRecentEpoch { // it has no recent losses, so it is cached as long as its rewards are
			counts.expires = e.paidIn(epoch).expires
		}
		e.eligibilities[epoch] = counts
	}
	return nil
}

// countEligibilities counts an epoch for each identity. It adds the identity's latest loss to e.recentLosses, unless
// that loss is before firstRecent.
func (e *earnings) countEligibilities(rows *eligibilityRows, firstRecent wire.LayerID) epochEligibilities {
	byIdentity := make(map[wire.NodeID]*pb.Eligibilities, len(rows.identities))
	for i := range rows.identities {
		identity := &rows.identities[i]
		counts, latestLoss := rows.count(identity)
		byIdentity[identity.Node] = counts
		if counts.Lost > 0 && latestLoss.layer >= firstRecent {
			e.recentLosses[identity.Node] = latestLoss
		}
	}
	return epochEligibilities{byIdentity: byIdentity, whyNotComputed: rows.whyNotComputed()}
}

// addEligibilities adds counts, which may be nil, to a sum.
func addEligibilities(sum, counts *pb.Eligibilities) {
	sum.Total += counts.GetTotal()
	sum.Rewarded += counts.GetRewarded()
	sum.Pending += counts.GetPending()
	for _, lost := range counts.GetLosses() {
		addLostEligibilities(sum, lost.Reason, lost.Count)
	}
}

// addLostEligibilities adds losses with one reason to a sum, and keeps the most frequent reason first.
func addLostEligibilities(sum *pb.Eligibilities, reason string, count uint32) {
	i := slices.IndexFunc(sum.Losses, func(l *pb.Loss) bool { return l.Reason == reason })
	if i < 0 {
		i = len(sum.Losses)
		sum.Losses = append(sum.Losses, &pb.Loss{Reason: reason})
	}
	sum.Lost += count
	sum.Losses[i].Count += count
	slices.SortFunc(sum.Losses, func(a, b *pb.Loss) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Reason, b.Reason))
	})
}
