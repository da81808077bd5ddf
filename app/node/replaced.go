package node

import (
	"context"
	"errors"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// errReplaced is why services restart when the database may have lost commits.
var errReplaced = errors.New("the database was replaced")

// databaseWatch ends the services that have read from a database when that is replaced. What they have in memory may
// be ahead of the rows: a cursor would skip new ATXs, and sync would not fetch the lost ones.
//
// It sees each new connection of a service before the service does. A name may lead to another server while the former
// server still runs, and a process must not use both.
type databaseWatch struct {
	mu      sync.Mutex
	current *watchedDatabase
	// onReplaced is called before current changes.
	onReplaced func()
}

// watchedDatabase is a database for as long as it loses no commit.
type watchedDatabase struct {
	watch *databaseWatch
	// last is the highest position that was read. The lock of the watch guards it.
	last store.Position
	// replaced is closed when a connection has led to another database.
	replaced chan struct{}
}

func newDatabaseWatch(onReplaced func()) *databaseWatch {
	w := &databaseWatch{onReplaced: onReplaced}
	w.current = &watchedDatabase{watch: w, replaced: make(chan struct{})}
	return w
}

// database returns the database that this process uses now.
func (w *databaseWatch) database() *watchedDatabase {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.current
}

// admitFor returns the check of the new connections of a service. Once the service has been stopped for a replacement,
// it may reach the successor to release its leases, for which it would otherwise wait after its restart.
func (d *watchedDatabase) admitFor(serving context.Context) func(context.Context, store.Querier) error {
	return func(ctx context.Context, conn store.Querier) error {
		if errors.Is(context.Cause(serving), errReplaced) {
			return nil
		}
		return d.check(ctx, conn)
	}
}

// check returns errReplaced unless a connection leads to this database, and the process still uses this database.
func (d *watchedDatabase) check(ctx context.Context, conn store.Querier) error {
	w := d.watch
	w.mu.Lock()
	before := d.last // a concurrent check may store a position that is read after ours
	w.mu.Unlock()
	now, err := store.ReadPosition(ctx, conn)
	if err != nil {
		return err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.current != d:
		return errReplaced
	case !now.Continues(before):
		w.onReplaced()
		w.current = &watchedDatabase{watch: w, last: now, replaced: make(chan struct{})}
		close(d.replaced)
		return errReplaced
	case now.Continues(d.last):
		d.last = now
	}
	return nil
}

// leaveDatabase closes the connections of the process itself to a database that was replaced.
func (n *Node) leaveDatabase() {
	n.log.Warn("postgres was restored or failed over; restarting services")
	n.reader.Reset()
}
