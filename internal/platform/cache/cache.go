package cache

import lru "github.com/hashicorp/golang-lru/v2"

// LRU evicts the entry that was used least recently. It is safe for concurrent use.
type LRU[K comparable, V any] = lru.Cache[K, V]

// New returns a cache for a number of entries, and at least one.
func New[K comparable, V any](size int) *LRU[K, V] {
	c, _ := lru.New[K, V](max(size, 1)) // only a smaller size is an error
	return c
}
