package node

import (
	"context"
	"fmt"
	"maps"
	"time"

	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// silence is how long a gateway may send no status. That is longer than it waits for Postgres.
const silence = 75 * time.Second

var errSilent = fmt.Errorf("the API gateway sent no status for %s", silence)

// session is what one connection has received.
type session struct {
	node    *Node
	actions pb.ActionServiceClient
	changed func(volume string)

	status *pb.Status
	// update collects the messages of one update. Before the first is complete, no snapshot is published: it would
	// lack identities.
	update   pb.IdentityChanges
	complete bool
}

// follow uses one connection, and returns why that ended. A new one may reach another gateway.
func (n *Node) follow(ctx context.Context, changed func(volume string)) error {
	conn, err := n.dial()
	if err != nil {
		return err
	}
	defer conn.Close()
	streams, ctx := actor.NewGroup(ctx)
	defer streams.Stop()
	client := pb.NewNodeServiceClient(conn)
	s := &session{node: n, actions: pb.NewActionServiceClient(conn), changed: changed}
	statuses := receive(ctx, streams, client.WatchStatus)
	var changes <-chan *pb.IdentityChanges
	for silent := time.NewTimer(silence); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-silent.C:
			return errSilent
		case c := <-changes:
			s.add(c)
		case s.status = <-statuses:
			silent.Reset(silence)
			if err := unavailable(s.status, postgres); err != nil {
				return err
			}
			if changes == nil {
				changes = receive(ctx, streams, client.WatchIdentities)
			}
			if s.complete {
				s.publish(*n.Latest())
			}
		}
	}
}

// receive calls a method with an empty request. A failure of the stream ends the group.
func receive[Request, Message any](ctx context.Context, g *actor.Group,
	call func(context.Context, *Request, ...grpc.CallOption) (grpc.ServerStreamingClient[Message], error),
) <-chan *Message {
	out := make(chan *Message)
	g.Go(func() error {
		stream, err := call(ctx, new(Request))
		for err == nil {
			var m *Message
			if m, err = stream.Recv(); err == nil {
				select {
				case out <- m:
				case <-ctx.Done():
				}
			}
		}
		return fmt.Errorf("watch the node: %w", err)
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
	old, next := s.node.Latest().Identities, make(map[string]Identity)
	if s.complete { // the first update replaces what an earlier connection has received
		maps.Copy(next, old)
	}
	for _, id := range s.update.Removed {
		delete(next, id)
	}
	for _, i := range s.update.Identities {
		if delete(next, i.Id); i.Options.GetPlacement() != "" {
			next[i.Id] = identityOf(i, old[i.Id].Progress, time.Now())
		}
	}
	s.update.Reset()
	s.complete = true
	s.publish(Snapshot{Identities: next, Active: activeOf(next)})
	for id, i := range next {
		if i != old[id] {
			s.changed(i.Volume)
		}
	}
	for id, i := range old {
		if _, ok := next[id]; !ok {
			s.changed(i.Volume)
		}
	}
}

func (s *session) publish(next Snapshot) {
	next.Err, next.Status, next.Actions = nil, s.status, s.actions
	s.node.latest.Store(&next)
}
