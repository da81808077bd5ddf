package opencl

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/post"
)

// maxGap is the largest lookup gap that is measured, and minCost the least scrypt cost for
// which that is worth the time.
const (
	maxGap  = 16
	minCost = 1024
)

// gaps are the best lookup gaps by device and scrypt cost, in a file.
type gaps struct{ path string }

// writing serializes updates of the file by this process. Those of others may be lost, and are
// then measured again.
var writing sync.Mutex

// CacheFile returns where measured lookup gaps are stored; empty if the user has no directory
// for caches.
func CacheFile() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "smeshery", "opencl.json")
}

func gapKey(d *Device, n uint64) string {
	return fmt.Sprintf("%s, %s, %d bytes, N %d", d, d.Driver, d.Memory, n)
}

func (g gaps) load() map[string]uint64 {
	all := make(map[string]uint64)
	raw, err := os.ReadFile(g.path)
	if err != nil || json.Unmarshal(raw, &all) != nil {
		return make(map[string]uint64) // measured again
	}
	return all
}

func (g gaps) get(key string) (gap uint64, ok bool) {
	gap = g.load()[key]
	return gap, gap > 0 && gap <= maxGap && gap&(gap-1) == 0
}

func (g gaps) put(key string, gap uint64) error {
	writing.Lock()
	defer writing.Unlock()
	all := g.load()
	all[key] = gap
	raw, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(g.path), 0o700); err != nil {
		return err
	}
	return atomicfile.Replace(g.path, raw, 0o600)
}

// choose sets the lookup gap for a scrypt cost: the stored one, or the fastest.
func (d *driver) choose(c *call) error {
	if d.fixed || d.chosen == c.job.N {
		return nil
	}
	gap, key := uint64(1), gapKey(d.device, c.job.N)
	if c.job.N >= minCost {
		var ok bool
		if gap, ok = d.gaps.get(key); !ok {
			var err error
			if gap, err = d.measure(c); err != nil {
				return fmt.Errorf("measure lookup gaps: %w", err)
			}
			_ = d.gaps.put(key, gap) // without the file, the next process measures again
		}
	}
	if gap != d.gap {
		d.close()
		d.gap = gap
	}
	d.chosen = c.job.N
	return nil
}

// measure returns the fastest lookup gap. A larger gap needs less memory, so that more work
// items run at once, but more computation.
func (d *driver) measure(c *call) (best uint64, err error) {
	d.close() // the trials need its memory
	var fastest float64
	for gap := uint64(1); gap <= maxGap; gap *= 2 {
		trial := &driver{lib: d.lib, device: d.device, gap: gap}
		speed, err := trial.speed(c)
		trial.close()
		if err != nil {
			return 0, err
		}
		if speed > fastest {
			fastest, best = speed, gap
		} else if speed < fastest/2 {
			break
		}
		c.advance()
	}
	return best, nil
}

// speed returns the labels per second of a full launch.
func (d *driver) speed(c *call) (float64, error) {
	if err := d.prepare(c); err != nil {
		return 0, err
	}
	out := make([]byte, d.size.width*post.LabelSize)
	var took time.Duration
	for range 2 { // drivers do some work in the first launch
		began := time.Now()
		if err := d.complete(launch{count: d.size.width, result: d.results[0]}, out, c); err != nil {
			return 0, err
		}
		took = time.Since(began)
	}
	return float64(d.size.width) / max(took.Seconds(), 1e-9), nil
}
