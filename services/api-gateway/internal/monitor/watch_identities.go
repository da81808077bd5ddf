package monitor

import (
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// WatchIdentities implements NodeService. There is no queue: when a client has read one update, the next is the
// difference to the newest inventory. So a slow client skips states, and costs one pointer for each identity.
func (s Server) WatchIdentities(
	_ *pb.WatchIdentitiesRequest, stream grpc.ServerStreamingServer[pb.IdentityChanges],
) error {
	ctx := stream.Context()
	now, err := complete(s.Monitor.Fresh(ctx))
	if err != nil {
		return err
	}
	sent := make(sentIdentities)
	for first := true; ; first = false {
		if changed, removed := sent.update(now.Inventory); first || len(changed)+len(removed) > 0 {
			if err := sendChanges(stream.Send, changed, removed); err != nil {
				return err
			}
		}
		for last := now.Inventory; now.Inventory == last; now = s.Monitor.Next(ctx, now) {
			if err := ctx.Err(); err != nil {
				return err
			}
		}
	}
}

// sendChanges sends one update, in messages of a bounded size.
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

// update returns how an inventory differs, and records that as sent.
func (sent sentIdentities) update(v *Inventory) (changed []*pb.Identity, removed []string) {
	present := make(map[string]bool, len(v.identities))
	for _, i := range v.identities {
		present[i.Id] = true
		if differs(sent[i.Id], i, v.facts.now) {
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

// differs ignores an ETA that has moved by less than a tenth of the remaining time. That of each queued identity
// moves with each measurement of a speed, so thousands would be sent every time. So does the income of all
// identities with each ATX of the network.
func differs(old, next *pb.Identity, now time.Time) bool {
	if proto.Equal(old, next) {
		return false
	}
	if slices.EqualFunc(old.GetIncome(), next.Income, similar) {
		next = proto.CloneOf(next)
		next.Income = old.GetIncome()
	}
	if was, is := old.GetData().GetEta(), next.GetData().GetEta(); was != nil && is != nil {
		if is.AsTime().Sub(was.AsTime()).Abs() < is.AsTime().Sub(now)/10 {
			next = proto.CloneOf(next)
			next.Data.Eta = was
		}
	}
	return !proto.Equal(old, next)
}

// similar reports whether the amounts differ by at most a hundredth.
func similar(a, b *pb.Income) bool {
	near := func(x, y uint64) bool { return max(x, y)-min(x, y) <= x/100 }
	return a.Epoch == b.Epoch && near(a.Paid, b.Paid) && near(a.Expected, b.Expected) && near(a.Lost, b.Lost)
}
