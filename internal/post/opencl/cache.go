package opencl

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// variants are the fastest variants by device and scrypt cost, in a file.
type variants struct{ path string }

// writing serializes updates of the file by this process. An update by another process may be lost,
// and its variant is then measured again.
var writing sync.Mutex

// CacheFile returns where the fastest variants are stored; empty if the user has no directory
// for caches.
func CacheFile() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "smeshery", "opencl.json")
}

// variantKey names the conditions of a measurement. They include the free memory, in eighths of the device's: a variant
// that was fastest beside another program is not used once that has ended.
func (d *driver) variantKey(n uint64) string {
	eighths := 8 * d.freePart().scratchMemory() / max(d.device.Memory, 1)
	return fmt.Sprintf("%s, %s, %d/8 of %d bytes, N %d", d.device, d.device.Driver, eighths, d.device.Memory, n)
}

func (g variants) load() map[string]Variant {
	all := make(map[string]Variant)
	raw, err := os.ReadFile(g.path)
	if err != nil || json.Unmarshal(raw, &all) != nil {
		return make(map[string]Variant) // measured again
	}
	return all
}

func (g variants) get(key string) (v Variant, ok bool) {
	v = g.load()[key]
	hasKnownKernel := slices.Contains(gaps, v.Gap) && slices.Contains(loops, v.Loop)
	return v, hasKnownKernel && slices.Contains(groupSizes, v.GroupSize)
}

func (g variants) put(key string, v Variant) error {
	writing.Lock()
	defer writing.Unlock()
	all := g.load()
	all[key] = v
	raw, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(g.path), 0o700); err != nil {
		return err
	}
	return atomicfile.Replace(g.path, raw, 0o600)
}
