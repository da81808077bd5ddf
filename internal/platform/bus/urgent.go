package bus

import (
	"context"
	"crypto/rand"
	"maps"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// idHeader is the same in all copies of an urgent request.
	idHeader = "Smeshery-Request"
	// A copy is sent each copyInterval, for longer than NATS needs to drop a frozen client or server.
	copyInterval = time.Second
	maxCopies    = 30
)

// requestUrgently sends copies of a request until one has a result, because a frozen replica or server loses requests
// silently. No copy is cancelled before that, and a replica ignores the copies of a request that it is handling. So
// a slow handler has all its time, and no further work.
func (c *Conn) requestUrgently(ctx context.Context, m *nats.Msg) (reply *nats.Msg, err error) {
	m.Header[idHeader] = []string{rand.Text()}
	copies, ctx := actor.NewGroup(ctx)
	ctx, answered := context.WithCancel(ctx)
	defer answered()
	var once sync.Once
	for range maxCopies {
		copies.Spawn(func() {
			r, e := c.request(ctx, &nats.Msg{Subject: m.Subject, Header: maps.Clone(m.Header), Data: m.Data})
			once.Do(func() {
				reply = r
				err = e
			})
			answered()
		})
		if actor.Sleep(ctx, copyInterval) != nil {
			break
		}
	}
	copies.Join()
	return reply, err
}

// isCopy reports whether another copy of a request waits for its reply here.
func (s *Subscription) isCopy(m *nats.Msg) (found bool) {
	if id := firstHeader(m.Header, idHeader); id != "" && s.urgent {
		_, found = s.unanswered.LoadOrStore(id, nil)
	}
	return found
}
