package connlimit

import (
	"cmp"
	"slices"
	"sync"
)

const (
	// OwnFiles are the open files that a process needs for its servers, its disks and its logs.
	OwnFiles = 256
	// guaranteed is how many connections a listener can always have, so that probes and operators get through.
	guaranteed = 8
	// waitingShare gives a quarter of a listener's files to connections before Accept. With more, a flood of silent
	// connections would displace those in use. With none, busy connections would lock new clients out.
	waitingShare = 4
)

// ClientFiles returns how many connections all listeners of the process may have together. That is half of the files
// beyond OwnFiles, because the peers and the disks of a large node need more than those.
func ClientFiles() int { return max(0, MaxFiles()-OwnFiles) / 2 }

// processFiles belongs to the process, as the limit of open files does.
var processFiles fileBudget

// fileBudget keeps the connections of all open listeners within ClientFiles. Its lock comes before Listener.mu.
type fileBudget struct {
	mu        sync.Mutex
	listeners []*Listener
}

func (b *fileBudget) join(l *Listener) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.listeners = append(b.listeners, l)
}

func (b *fileBudget) leave(l *Listener) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.listeners = slices.DeleteFunc(b.listeners, func(other *Listener) bool { return other == l })
}

// enforce closes the connections that exceed the budget.
func (b *fileBudget) enforce() {
	b.mu.Lock()
	defer b.mu.Unlock()
	excess := -ClientFiles()
	for _, l := range b.listeners {
		excess += l.connections()
	}
	for range excess {
		victim := b.victim()
		if victim == nil {
			return
		}
		victim.evict(reasonFiles)
	}
}

// victim returns the connection to close; nil if all connections are guaranteed or trusted.
func (b *fileBudget) victim() *conn {
	isEssential := func(l *Listener) bool { return l.limits.Essential }
	ordinary := slices.DeleteFunc(slices.Clone(b.listeners), isEssential)
	if victim := victimOfLargest(ordinary); victim != nil {
		return victim
	}
	return victimOfLargest(b.listeners)
}

// victimOfLargest takes from the listener with the most connections, so that a flood leaves the others an equal share.
func victimOfLargest(listeners []*Listener) (victim *conn) {
	most := guaranteed
	for _, l := range listeners {
		connections := l.connections()
		if connections <= most {
			continue
		}
		if c := l.leastUseful(); c != nil {
			victim = c
			most = connections
		}
	}
	return victim
}

func (l *Listener) connections() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.waiting.all) + len(l.served.all)
}

// leastUseful returns the connection to close for its file; nil if all are trusted.
func (l *Listener) leastUseful() *conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	waiting := len(l.waiting.all)
	if waiting*waitingShare > waiting+len(l.served.all) {
		return l.waiting.worst(nil)
	}
	return cmp.Or(l.served.worst(nil), l.waiting.worst(nil))
}
