package gpuworker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// session has the connections of a stream to one server.
type session struct {
	*Stream
	address string
	// closed is closed before the client closes the connections.
	closed <-chan struct{}
}

// session uses a server until it is dropped or closes a connection, or ctx ends.
func (s *Stream) session(ctx context.Context, address string) {
	workers := s.client.workers
	dropped := workers.admit(address)
	if dropped == nil {
		return
	}
	first, devices, err := s.client.connect(ctx, address)
	if err != nil {
		if ctx.Err() == nil {
			workers.drop(address, Unreachable, err)
		}
		return
	}
	workers.countSession(address, 1)
	defer workers.countSession(address, -1)
	watching, ctx := actor.NewGroup(ctx)
	defer watching.Stop()
	watching.Go(func() error {
		select {
		case <-dropped:
		case <-ctx.Done():
		}
		return ErrStopped
	})
	session{s, address, ctx.Done()}.run(ctx, first, deviceConnections*devices)
}

// run uses several connections. When one of them ends, the others complete their ranges and end too: so a server can
// stop in order.
func (s session) run(ctx context.Context, first net.Conn, connections uint32) {
	group, requesting := actor.NewGroup(ctx)
	defer group.Join()
	use := func(conn net.Conn) error {
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		s.use(requesting, conn)
		return ErrStopped
	}
	group.Go(func() error { return use(first) })
	for range connections - 1 {
		group.Go(func() error {
			conn, _, err := s.client.connect(requesting, s.address)
			if err == nil {
				return use(conn)
			}
			if requesting.Err() == nil {
				s.client.workers.drop(s.address, Unreachable, err)
			}
			return err
		})
	}
}

// use fetches one range after another, until ctx or the connection ends.
func (s session) use(ctx context.Context, conn net.Conn) {
	for s.window.awaitWork(ctx, s.address) {
		// The end of ctx interrupts the wait for an offer, but not a range that is being fetched.
		disarm := context.AfterFunc(ctx, func() { _ = conn.Close() })
		offer, err := awaitOffer(conn, request{Rank: s.data.Rank, Missing: s.window.missing(), N: s.data.N})
		interrupted := !disarm()
		if interrupted || disconnected(err) {
			return // between two ranges, that is no fault of the server
		}
		if err != nil {
			s.drop(err)
			return
		}
		if !s.fetch(conn, offer) {
			return
		}
	}
}

// drop drops the server, unless the error may result from closing the connection on this side.
func (s session) drop(err error) {
	select {
	case <-s.closed:
		if reasonOf(err) != Wrong {
			return
		}
	default:
	}
	s.client.workers.drop(s.address, reasonOf(err), err)
}

// disconnected reports whether an error is only the end of the connection.
func disconnected(err error) bool {
	_, reported := errors.AsType[failureError](err)
	return err != nil && !reported && !errors.Is(err, errProtocol) && reasonOf(err) != Stalled
}

// awaitOffer returns the number of labels that the server offers.
func awaitOffer(conn net.Conn, r request) (uint32, error) {
	setTimeout(conn, timeout)
	if err := send(conn, r); err != nil {
		return 0, err
	}
	for began, heartbeats := time.Now(), 0; ; heartbeats++ {
		setTimeout(conn, timeout)
		m, err := receiveReply(conn)
		switch {
		case err != nil:
			return 0, err
		case m.Kind != kindWaiting:
			return m.Count, m.expect(kindOffer, minOffer, maxOffer)
		case time.Duration(heartbeats)*heartbeat/2 > time.Since(began):
			return 0, fmt.Errorf("%w: too many heartbeats", errProtocol)
		}
	}
}

// fetch replies to an offer, and adds the labels to the window if their samples are right. It reports whether the
// connection can be used again.
func (s session) fetch(conn net.Conn, offer uint32) bool {
	setTimeout(conn, timeout) // for all of it, so that a trickle does not extend it
	p := s.window.assign(s.address, offer)
	if p == nil {
		return send(conn, order{}) == nil
	}
	labels, err := download(conn, p.order)
	if err == nil {
		err = s.checker.sample(&p.order, labels)
	}
	if err != nil {
		s.drop(fmt.Errorf("%d labels from %d on: %w", p.Count, p.Start, err))
		labels = nil
	}
	s.window.settle(p, labels)
	return err == nil
}

func download(conn io.ReadWriter, o order) ([]byte, error) {
	if err := send(conn, o); err != nil {
		return nil, err
	}
	m, err := receiveReply(conn)
	if err != nil {
		return nil, err
	}
	if err := m.expect(kindLabels, o.Count, o.Count); err != nil {
		return nil, err
	}
	labels := make([]byte, o.Count*post.LabelSize)
	_, err = io.ReadFull(conn, labels)
	return labels, err
}
