package cache

import lru "github.com/hashicorp/golang-lru/v2"

// LRU evicts the entry that was used least recently. It is safe for concurrent use.
//
// It is an interface to keep builds short. If a struct had a field of the library's generic type, Go would compile all
// methods of that type again in each package that can reach the struct.
type LRU[K comparable, V any] interface {
	// Add stores an entry as the one used last, and reports whether it has evicted another one.
	Add(key K, value V) (evicted bool)
	// Get returns an entry, and counts as a use of it.
	Get(key K) (value V, ok bool)
	// Peek returns an entry, and does not count as a use of it.
	Peek(key K) (value V, ok bool)
	// Contains reports whether there is an entry, and does not count as a use of it.
	Contains(key K) bool
	// Keys returns the keys, beginning with the one used least recently.
	Keys() []K
	// Values returns the values, in the order of Keys.
	Values() []V
	// Len returns the number of entries.
	Len() int
	// Purge removes all entries.
	Purge()
}

// New returns a cache for a number of entries, and at least one.
func New[K comparable, V any](size int) LRU[K, V] {
	c, _ := lru.New[K, V](max(size, 1)) // only a smaller size is an error
	return c
}
