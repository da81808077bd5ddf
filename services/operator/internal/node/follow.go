package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/platform/actor"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// maxSilence is how long a gateway may send no status, or report that actions would fail. That is longer than it waits
// for Postgres. The fault may be the gateway's own, and the next connection can reach another one.
const maxSilence = 75 * time.Second

var errSilent = fmt.Errorf("the API gateway sent no status for %s", maxSilence)

// session is what one connection has received.
type session struct {
	node    *Node
	actions pb.ActionServiceClient
	queries pb.NodeServiceClient
	changed func(name string)

	status  *pb.Status
	work    *pb.Work
	workers *pb.ListWorkersResponse
	// update collects the messages of one update. Before the first is complete, no snapshot is published: it would
	// lack identities.
	update             pb.IdentityChanges
	appliedFirstUpdate bool
}

// follow publishes snapshots from one connection, and returns why that has ended. It starts its sources in order,
// each after the first message of the source before it: the status, the work and the workers, and the identities.
func (n *Node) follow(ctx context.Context, changed func(name string)) error {
	conn, err := client.New(n.Config)
	if err != nil {
		return err
	}
	defer conn.Close()
	streams, ctx := actor.NewGroup(ctx)
	defer streams.Stop()
	api := pb.NewNodeServiceClient(conn)
	s := &session{node: n, actions: pb.NewActionServiceClient(conn), queries: api, changed: changed}
	statuses := receive(ctx, streams, api.WatchStatus)
	var changes <-chan *pb.IdentityChanges
	var work <-chan *pb.Work
	var workers <-chan *pb.ListWorkersResponse
	silent := time.NewTimer(maxSilence)
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-silent.C:
			return cmp.Or(checkActions(s.status), errSilent)
		case c := <-changes:
			s.add(c)
		case s.work = <-work:
			if changes == nil { // only now, so that each snapshot has the work
				changes = receive(ctx, streams, api.WatchIdentities)
			}
			s.refresh()
		case s.workers = <-workers:
			s.refresh()
		case s.status = <-statuses:
			if err := checkStatus(s.status, silent); err != nil {
				return err
			}
			if work == nil {
				work = poll(ctx, streams, n.Interval/2, api.GetWork)
				workers = poll(ctx, streams, n.Interval, s.actions.ListWorkers)
			}
			s.refresh()
		}
	}
}

// checkStatus fails if a gateway cannot read the node. It restarts the timer if the gateway can also change the node.
func checkStatus(reported *pb.Status, silent *time.Timer) error {
	if checkActions(reported) == nil {
		silent.Reset(maxSilence)
	}
	return cmp.Or(unavailable(reported, postgres), unread(reported, pb.PartLayers, 0),
		unread(reported, pb.PartFarm, maxSilence))
}

// unread fails if a gateway could not read a part of the status, unless its values are younger than maxAge.
func unread(reported *pb.Status, part string, maxAge time.Duration) error {
	unknown := reported.UnknownPart(part)
	if unknown == nil || reported.Time.AsTime().Sub(unknown.Read.AsTime()) < maxAge {
		return nil
	}
	return fmt.Errorf("the %s are unknown: %s", part, unknown.Reason)
}

// poll repeats a call with an empty request, and passes its replies to a channel. A failure ends the group.
func poll[Request, Reply any](ctx context.Context, g *actor.Group, pause time.Duration,
	call func(context.Context, *Request, ...grpc.CallOption) (*Reply, error),
) <-chan *Reply {
	out := make(chan *Reply)
	g.Go(func() error {
		for {
			bounded, cancel := context.WithTimeout(ctx, maxSilence)
			reply, err := call(bounded, new(Request))
			cancel()
			if err == nil {
				select {
				case out <- reply:
				case <-ctx.Done():
				}
			} else if status.Code(err) != codes.Unavailable { // the stream of statuses reports that, with the cause
				return fmt.Errorf("watch the node: %w", err)
			}
			_ = actor.Sleep(ctx, pause) // the next call fails if ctx has ended
		}
	})
	return out
}

// receive opens a stream with an empty request, and passes its messages to a channel. A failure of the stream ends the
// group.
func receive[Request, Message any](ctx context.Context, g *actor.Group,
	call func(context.Context, *Request, ...grpc.CallOption) (grpc.ServerStreamingClient[Message], error),
) <-chan *Message {
	out := make(chan *Message)
	g.Go(func() error {
		stream, err := call(ctx, new(Request))
		if err != nil {
			return fmt.Errorf("watch the node: %w", err)
		}
		for {
			message, err := stream.Recv()
			if err != nil {
				return fmt.Errorf("watch the node: %w", err)
			}
			select {
			case out <- message:
			case <-ctx.Done(): // the next Recv fails
			}
		}
	})
	return out
}

// add publishes a snapshot after the last message of an update.
func (s *session) add(c *pb.IdentityChanges) {
	s.update.Identities = append(s.update.Identities, c.Identities...)
	s.update.Removed = append(s.update.Removed, c.Removed...)
	if c.More {
		return
	}
	old := s.node.Latest().Identities
	next := s.applyUpdate(old)
	s.update.Reset()
	s.appliedFirstUpdate = true
	s.publish(Snapshot{Identities: next, Named: byName(next)})
	s.reportChanges(old, next)
}

// applyUpdate returns the identities after the collected update. It leaves out identities that belong to no resource.
func (s *session) applyUpdate(old map[string]Identity) map[string]Identity {
	next := make(map[string]Identity)
	// A connection's first update lists all identities, so it starts from nothing. Later updates have only changes.
	if s.appliedFirstUpdate {
		maps.Copy(next, old)
	}
	for _, id := range s.update.Removed {
		delete(next, id)
	}
	for _, i := range s.update.Identities {
		delete(next, i.Id)
		if name, ok := strings.CutSuffix(i.Name, api.KeyFileSuffix); ok {
			next[i.Id] = identityOf(name, i, old[i.Id].Progress, time.Now())
		}
	}
	return next
}

// reportChanges notifies the controller of each identity that is new, has changed or is gone.
func (s *session) reportChanges(old, next map[string]Identity) {
	for id, i := range next {
		if !i.equal(old[id]) {
			s.changed(i.Name)
		}
	}
	for id, i := range old {
		if _, ok := next[id]; !ok {
			s.changed(i.Name)
		}
	}
}

// refresh publishes a new status, or the reply of a poll.
func (s *session) refresh() {
	if s.appliedFirstUpdate {
		s.publish(*s.node.Latest())
	}
}

func (s *session) publish(next Snapshot) {
	next.Err = nil
	next.Status = s.status
	next.Work = s.work
	next.Workers = cmp.Or(s.workers, s.node.Latest().Workers)
	next.Queries = s.queries
	next.Actions = s.actions
	s.node.latest.Store(&next)
}
