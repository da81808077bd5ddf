package fetching

import (
	"cmp"

	"github.com/smeshery/smeshery/internal/domain/settings"
)

// LimitDisk sets the size of the files of all peers' sets. Call it before the first fetch.
func (f *Fetcher) LimitDisk(size int64) { f.disk.limit = size }

// NewWithMemory is New with another limit than maxMemory, unless that is 0.
func NewWithMemory(limit int64, cfg settings.Fetch, deps Deps) *Fetcher {
	f := New(cfg, deps)
	f.memory.limit = cmp.Or(limit, maxMemory)
	return f
}
