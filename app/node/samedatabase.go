package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// ErrTwoDatabases is why a service does not run beside replicas that use another database. Each database would grant
// the leases of all identities, so two replicas would sign for them.
var ErrTwoDatabases = errors.New("replicas that share a NATS server use different databases")

const (
	// objectionTime is how long a service that starts waits for the replicas that use another database.
	objectionTime = 500 * time.Millisecond
	// announceInterval is for the replicas that were frozen, or cut from NATS, in that time.
	announceInterval = 2 * time.Second
)

// databaseCheck compares the database of one service with those of the other replicas on the bus:
//
//   - A service that starts announces its database, and does not start if a running replica objects.
//   - A running service objects to each announcement of another database, by announcing its own.
//   - If two running services meet with different databases, both stop, and start again. Only the first one succeeds.
//
// Another protocol is treated like another database, so a service waits until those of another release have stopped.
type databaseCheck struct {
	db   *store.DB
	bus  *bus.Conn
	user string
	// stop ends the service.
	stop    context.CancelCauseFunc
	running atomic.Bool
	// last is the database that this service has announced last.
	last atomic.Pointer[string]
}

// mayHaveOtherDatabases reports whether a service must compare its database with those of other processes.
func (n *Node) mayHaveOtherDatabases(m module) bool {
	sharesServers := n.cfg.DatabaseURL != "" && n.cfg.NATS.URL != ""
	return sharesServers && slices.Contains(contract.DatabaseWriters(), m.name)
}

// replicaName names this process in messages.
func (c *Config) replicaName() string {
	host, _ := os.Hostname() // only for messages
	if c.Settings == nil {
		return host
	}
	return cmp.Or(c.Settings.Smeshery.Name, host)
}

// join returns nil if no running replica uses another database. Until ctx ends, the check then calls stop if one does.
func (c *databaseCheck) join(ctx context.Context) error {
	if _, err := bus.Subscribe(ctx, c.bus, contract.Databases(), bus.Queue{Length: 256}, c.compare); err != nil {
		return err
	}
	if err := c.announce(ctx); err != nil {
		return err
	}
	if err := actor.Sleep(ctx, objectionTime); err != nil {
		return err
	}
	c.running.Store(true)
	return nil
}

// run repeats the announcement until ctx ends.
func (c *databaseCheck) run(ctx context.Context) {
	for range actor.Every(ctx, announceInterval) {
		_ = c.announce(ctx) // a service without Postgres or NATS signs nothing, and reports that itself
	}
}

// announce reads the database each time, so that it never names a primary that has failed meanwhile.
func (c *databaseCheck) announce(ctx context.Context) error {
	database, err := c.read(ctx)
	if err != nil {
		return err
	}
	return c.send(database)
}

func (c *databaseCheck) read(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	database, err := store.Incarnation(ctx, c.db)
	if err == nil {
		c.last.Store(&database)
	}
	return database, err
}

func (c *databaseCheck) send(database string) error {
	return bus.Notify(c.bus, contract.Databases(), contract.DatabaseInUse{
		User: c.user, Database: database, Starting: !c.running.Load(), Protocol: version.Protocol(),
	})
}

// compare handles the announcement of any replica.
func (c *databaseCheck) compare(ctx context.Context, other contract.DatabaseInUse) {
	if other.Protocol != version.Protocol() {
		c.object(other, bus.ProtocolError(other.Protocol, other.User, c.user))
		return
	}
	if last := c.last.Load(); last != nil && *last == other.Database {
		return
	}
	own, err := c.read(ctx) // the other replica may only be the first to have noticed a restart or a failover
	if err != nil || own == other.Database {
		return
	}
	c.object(other, fmt.Errorf(
		"%w: %s uses %s, but this process uses %s; stop all services before you move a database",
		ErrTwoDatabases, other.User, other.Database, own))
}

// object keeps another replica from running beside this one, which stops itself if the other one runs already.
func (c *databaseCheck) object(other contract.DatabaseInUse, reason error) {
	if own := c.last.Load(); own != nil && c.running.Load() {
		_ = c.send(*own) // run repeats it
	}
	if !other.Starting {
		c.stop(reason)
	}
}
