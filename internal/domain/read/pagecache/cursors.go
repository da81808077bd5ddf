package pagecache

import "github.com/smeshery/smeshery/internal/platform/cache"

const (
	maxLists   = 256
	maxCursors = 64
)

// Cursors caches the cursors of lists that are ordered by keys K; L identifies a list by
// its filter and order. It is safe for concurrent use. A nil one caches nothing.
type Cursors[L comparable, K any] struct {
	lists cache.LRU[L, entry[K]]
}

// entry has the cursors of one list in one version: for some offsets, the key of the last row before.
type entry[K any] struct {
	version int64
	keys    cache.LRU[int64, K]
}

// New returns an empty cache.
func New[L comparable, K any]() *Cursors[L, K] {
	return &Cursors[L, K]{cache.New[L, entry[K]](maxLists)}
}

// Read returns a page of a version of a list. It calls read with the nearest cached key
// before the page, nil for none, and the number of rows to skip between that key and the
// page.
func Read[L comparable, K, T any](
	c *Cursors[L, K], list L, version, offset int64, key func(*T) K, read func(after *K, skip int64) ([]T, error),
) ([]T, error) {
	if c == nil {
		return read(nil, offset)
	}
	at, after := c.before(list, version, offset)
	page, err := read(after, offset-at)
	if err != nil {
		return nil, err
	}
	if n := len(page); n > 0 {
		c.put(list, version, offset+int64(n), key(&page[n-1]))
	}
	return page, nil
}

// before returns the last cursor at or before an offset; 0 and nil if there is none.
func (c *Cursors[L, K]) before(list L, version, offset int64) (best int64, _ *K) {
	e, ok := c.lists.Get(list)
	if !ok || e.version != version {
		return 0, nil
	}
	for _, at := range e.keys.Keys() {
		if at <= offset {
			best = max(best, at)
		}
	}
	if key, ok := e.keys.Get(best); ok {
		return best, &key
	}
	return 0, nil
}

func (c *Cursors[L, K]) put(list L, version, offset int64, key K) {
	e, ok := c.lists.Get(list)
	if !ok || e.version != version {
		e = entry[K]{version, cache.New[int64, K](maxCursors)}
		c.lists.Add(list, e)
	}
	e.keys.Add(offset, key)
}
