package monitor

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// WatchIdentities implements NodeService. There is no queue: when a client has read one update, the next update is the
// difference to the newest snapshot. So a slow client skips states, and costs one pointer for each identity.
func (s Server) WatchIdentities(
	_ *pb.WatchIdentitiesRequest, stream grpc.ServerStreamingServer[pb.IdentityChanges],
) error {
	ctx := stream.Context()
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return err
	}
	sent := make(sentIdentities)
	all, _ := sent.update(snapshot.FarmView)
	if err := sendChanges(stream.Send, all, nil); err != nil { // the first update is sent even if it is empty
		return err
	}
	for {
		snapshot, err = s.Monitor.nextFarm(ctx, snapshot)
		if err != nil {
			return err
		}
		changed, removed := sent.update(snapshot.FarmView)
		if len(changed) == 0 && len(removed) == 0 {
			continue
		}
		if err := sendChanges(stream.Send, changed, removed); err != nil {
			return err
		}
	}
}

// nextFarm waits for a snapshot for which the farm was read again.
func (m *Monitor) nextFarm(ctx context.Context, last *Snapshot) (*Snapshot, error) {
	next := last
	for next.FarmView == last.FarmView {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		next = m.Next(ctx, next)
	}
	return next, nil
}

// sendChanges sends one update, in messages of a bounded size. An empty update is one empty message.
func sendChanges(send func(*pb.IdentityChanges) error, changed []*pb.Identity, removed []string) error {
	total := max(len(changed), len(removed))
	for offset := 0; offset == 0 || offset < total; offset += maxIdentities {
		err := send(&pb.IdentityChanges{
			Identities: Window(changed, uint32(offset), maxIdentities),
			Removed:    Window(removed, uint32(offset), maxIdentities),
			More:       offset+maxIdentities < total,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// sentIdentities is what a client knows, by id.
type sentIdentities map[string]*pb.Identity

// update returns how a view differs from what the client knows, and records that as sent.
func (sent sentIdentities) update(v *FarmView) (changed []*pb.Identity, removed []string) {
	present := make(map[string]bool, len(v.identities))
	for _, i := range v.identities {
		present[i.Id] = true
		if differs(sent[i.Id], i, v.rows.now) {
			sent[i.Id] = i
			changed = append(changed, i)
		}
	}
	for id := range sent {
		if !present[id] {
			delete(sent, id)
			removed = append(removed, id)
		}
	}
	slices.Sort(removed)
	return changed, removed
}

// differs reports whether an identity has changed enough to be sent again. old may be nil. Small changes of the ETA and
// of the income do not count: each measured speed and each ATX of the network moves them for thousands of identities.
func differs(old, next *pb.Identity, now time.Time) bool {
	if old == nil {
		return true
	}
	if proto.Equal(old, next) {
		return false
	}
	withoutNoise := proto.CloneOf(next)
	if slices.EqualFunc(old.Income, next.Income, isSimilarIncome) {
		withoutNoise.Income = old.Income
	}
	if isSimilarETA(old.Data.GetEta(), next.Data.GetEta(), now) {
		withoutNoise.Data.Eta = old.Data.Eta
	}
	return !proto.Equal(old, withoutNoise)
}

// isSimilarETA reports whether an ETA has moved by less than a tenth of the remaining time.
func isSimilarETA(old, next *timestamppb.Timestamp, now time.Time) bool {
	if old == nil || next == nil {
		return false
	}
	moved := next.AsTime().Sub(old.AsTime()).Abs()
	remaining := next.AsTime().Sub(now)
	return moved < remaining/10
}

// isSimilarIncome reports whether the amounts differ by at most a hundredth.
func isSimilarIncome(a, b *pb.Income) bool {
	near := func(x, y uint64) bool { return max(x, y)-min(x, y) <= x/100 }
	return a.Epoch == b.Epoch && near(a.Paid, b.Paid) && near(a.Expected, b.Expected) && near(a.Lost, b.Lost)
}
