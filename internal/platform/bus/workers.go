package bus

import (
	"context"
	"slices"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// A server copies a reply to each subscription of the workers before it reads the next message of activation, which
// may be a signature. The configuration of NATS can limit a connection, but not a login.
const (
	// maxSubscriptions is for each connection.
	maxSubscriptions = 1024
	// workersShare is for the connections and the subscriptions of all workers on one server together.
	workersShare    = 4096
	workersInterval = 100 * time.Millisecond
)

func isWorker(p *natsd.Permissions) bool {
	return p != nil && p.Subscribe != nil &&
		slices.Contains(p.Subscribe.Allow, contract.InboxOf(contract.PostWorkerService)+".>")
}

// limitWorkers disconnects the workers that exceed their share, until ctx ends. Those with the most subscriptions go
// first, and among equals the newest.
func limitWorkers(ctx context.Context, ns natsServer, login string) {
	for actor.Sleep(ctx, workersInterval) == nil {
		clients := ns.NumClients()
		if clients+int(ns.NumSubscriptions()) <= workersShare {
			continue
		}
		workers, err := ns.Connz(&natsd.ConnzOptions{User: login, Username: true, Limit: clients})
		if err != nil {
			ns.Errorf("Listing post-workers failed: %v", err)
			continue
		}
		slices.SortStableFunc(workers.Conns, func(a, b *natsd.ConnInfo) int { return int(a.NumSubs) - int(b.NumSubs) })
		var used uint32
		for _, c := range workers.Conns {
			// The share counts connections and subscriptions together.
			used += 1 + c.NumSubs
			if used > workersShare && ns.DisconnectClientByID(c.Cid) == nil {
				ns.RateLimitWarnf("Post-worker at %s disconnected: the workers have too many subscriptions", c.IP)
			}
		}
	}
}
