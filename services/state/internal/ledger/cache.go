package ledger

import (
	"sync"

	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// accountCache has accounts at the tip.
type accountCache struct {
	mu       sync.Mutex
	accounts cache.LRU[wire.Address, wire.Account]
	// version increases with each change of accounts, so that fill drops what was read
	// before it.
	version      uint64
	hits, misses uint64
}

func newCache(accounts int) *accountCache {
	return &accountCache{accounts: cache.New[wire.Address, wire.Account](accounts)}
}

// lookup adds cached accounts to out and returns the others.
func (c *accountCache) lookup(
	addresses []wire.Address, out map[wire.Address]wire.Account,
) (missing []wire.Address, version uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, address := range addresses {
		if _, have := out[address]; have {
			continue
		}
		account, ok := c.accounts.Get(address)
		if !ok {
			missing = append(missing, address)
			continue
		}
		out[address] = account
	}
	c.hits += uint64(len(addresses) - len(missing))
	c.misses += uint64(len(missing))
	return missing, c.version
}

// fill adds accounts that were read from the database at a version.
func (c *accountCache) fill(version uint64, accounts []wire.Account) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if version != c.version {
		return
	}
	for i := range accounts {
		c.accounts.Add(accounts[i].Address, accounts[i])
	}
}

// commit adds the accounts that a layer changed.
func (c *accountCache) commit(accounts []wire.Account) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	for i := range accounts {
		c.accounts.Add(accounts[i].Address, accounts[i])
	}
}

// invalidate empties the cache.
func (c *accountCache) invalidate() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	c.accounts.Purge()
}

func (c *accountCache) stats() (accounts int, hits, misses uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.accounts.Len(), c.hits, c.misses
}
