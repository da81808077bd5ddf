package pagecache

import "sync"

const (
	maxLists   = 256
	maxCursors = 64
)

// Cursors caches the cursors of lists that are ordered by keys K; L identifies a list by
// its filter and order. It is safe for concurrent use. A nil one caches nothing.
type Cursors[L comparable, K any] struct {
	mu    sync.Mutex
	lists map[L]*entry[K]
	clock uint64 // counts accesses
}

// entry has the cursors of one list in one version.
type entry[K any] struct {
	version int64
	used    uint64
	all     []cursor[K] // the most recently used last
}

// cursor is the key of the last row before an offset.
type cursor[K any] struct {
	offset int64
	key    K
}

// New returns an empty cache.
func New[L comparable, K any]() *Cursors[L, K] {
	return &Cursors[L, K]{lists: make(map[L]*entry[K])}
}

// Read returns a page of a version of a list. It calls read with the nearest cached key
// before the page, nil for none, and the number of rows to skip between that key and the
// page.
func Read[L comparable, K, T any](
	c *Cursors[L, K], list L, version, offset int64, key func(*T) K, read func(after *K, skip int64) ([]T, error),
) ([]T, error) {
	return cached(c, list, version, offset, key, read, func(page []T) int { return len(page) })
}

// ReadRuns is Read for a list in which successive rows may share a key. Since the run of
// the last key may continue behind the page, only the keys before it are cached: read one
// row more than the page to cache all of its keys.
func ReadRuns[L, K comparable, T any](
	c *Cursors[L, K], list L, version, offset int64, key func(*T) K, read func(after *K, skip int64) ([]T, error),
) ([]T, error) {
	return cached(c, list, version, offset, key, read, func(page []T) int {
		n := len(page) - 1
		for n > 0 && key(&page[n-1]) == key(&page[n]) {
			n--
		}
		return n
	})
}

// cached reads a page and caches the key of its last row before end, if there is one.
func cached[L comparable, K, T any](
	c *Cursors[L, K], list L, version, offset int64, key func(*T) K, read func(after *K, skip int64) ([]T, error),
	end func(page []T) int,
) ([]T, error) {
	if c == nil {
		return read(nil, offset)
	}
	at, after := c.before(list, version, offset)
	page, err := read(after, offset-at)
	if err != nil {
		return nil, err
	}
	if n := end(page); n > 0 {
		c.put(list, version, cursor[K]{offset + int64(n), key(&page[n-1])})
	}
	return page, nil
}

// before returns the last cursor at or before an offset; 0 and nil if there is none.
func (c *Cursors[L, K]) before(list L, version, offset int64) (int64, *K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.lists[list]
	if e == nil || e.version != version {
		return 0, nil
	}
	best := -1
	for i := range e.all {
		if at := e.all[i].offset; at <= offset && (best < 0 || at > e.all[best].offset) {
			best = i
		}
	}
	if best < 0 {
		return 0, nil
	}
	c.clock++
	e.used = c.clock
	found := e.all[best]
	e.last(best, found)
	return found.offset, &found.key
}

func (c *Cursors[L, K]) put(list L, version int64, k cursor[K]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.lists[list]
	if e == nil || e.version != version {
		c.evict(list)
		e = &entry[K]{version: version}
		c.lists[list] = e
	}
	c.clock++
	e.used = c.clock
	for i := range e.all {
		if e.all[i].offset == k.offset {
			e.last(i, k)
			return
		}
	}
	if len(e.all) == maxCursors {
		e.last(0, k)
		return
	}
	e.all = append(e.all, k)
}

// last moves k to the end, in place of the cursor at i.
func (e *entry[K]) last(i int, k cursor[K]) {
	copy(e.all[i:], e.all[i+1:])
	e.all[len(e.all)-1] = k
}

// evict removes the least recently used list if the cache is full and list is new.
func (c *Cursors[L, K]) evict(list L) {
	if _, known := c.lists[list]; known || len(c.lists) < maxLists {
		return
	}
	var oldest L
	least := c.clock + 1
	for l, e := range c.lists {
		if e.used < least {
			oldest, least = l, e.used
		}
	}
	delete(c.lists, oldest)
}
