package randomx

import (
	"os"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

const (
	// LightMemory is the size of the cache in bytes.
	LightMemory = 256 << 20
	// heapReserve is what a program needs beside the cache, in bytes.
	heapReserve = 32 << 20
	// fastMemory is what must be available for fast mode in bytes: dataset, cache, and a reserve.
	fastMemory = (2080 + 256 + 512) << 20
	// lowMemory is the available memory below which the dataset is freed, before the process is killed.
	lowMemory = 256 << 20
)

func (c Config) availableMemory() int64 { return hostos.AvailableMemory(os.DirFS("/"), c.LargePages) }

// hugePagesRationed reports whether a cgroup allows fewer huge pages than fast mode needs.
func hugePagesRationed() bool { return hostos.AllowedHugePages(os.DirFS("/")) < fastMemory }
