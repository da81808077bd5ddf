package node

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/store"
)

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

// check returns store.ErrReplaced unless a connection leads to this database, which the process still uses.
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
		return store.ErrReplaced
	case !now.Continues(before):
		w.onReplaced()
		w.current = &watchedDatabase{watch: w, last: now, replaced: make(chan struct{})}
		close(d.replaced)
		return store.ErrReplaced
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
