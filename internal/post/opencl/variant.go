package opencl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/post"
)

// maxGap is the largest lookup gap that is measured, and minCost the least scrypt cost for
// which that is worth the time.
const (
	maxGap  = 16
	minCost = 1024
)

// Variant is a way to compile the kernel. All variants compute the same labels.
type Variant struct {
	// Gap is the lookup gap, a power of two: the device stores every Gap-th state of a label
	// and computes the others again.
	Gap uint64 `json:"gap"`
	// Teams lets eight neighbouring work items move each state together, through local memory.
	Teams bool `json:"teams"`
}

// options returns the compiler's options.
func (v Variant) options() string {
	if v.Teams {
		return fmt.Sprintf("-D GAP=%d -D TEAMS", v.Gap)
	}
	return fmt.Sprintf("-D GAP=%d", v.Gap)
}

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

func variantKey(d *Device, n uint64) string {
	return fmt.Sprintf("%s, %s, %d bytes, N %d", d, d.Driver, d.Memory, n)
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
	return v, v.Gap > 0 && v.Gap <= maxGap && v.Gap&(v.Gap-1) == 0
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

// choose sets the variant for a scrypt cost: the stored one, or the fastest.
func (d *driver) choose(c *call) error {
	if d.fixed || d.chosen == c.job.N {
		return nil
	}
	v, err := d.bestVariant(c)
	if err != nil {
		return err
	}
	if v != d.variant {
		d.close()
		d.variant = v
	}
	d.chosen = c.job.N
	return nil
}

// bestVariant returns the stored variant for the cost of a call, or measures and stores it.
func (d *driver) bestVariant(c *call) (Variant, error) {
	if c.job.N < minCost {
		return Variant{Gap: 1}, nil
	}
	key := variantKey(d.device, c.job.N)
	if stored, ok := d.variants.get(key); ok {
		return stored, nil
	}
	fastest, final, err := d.measure(c)
	if err != nil {
		return Variant{}, fmt.Errorf("measure variants of the kernel: %w", err)
	}
	if final {
		_ = d.variants.put(key, fastest) // without the file, the next process measures again
	}
	return fastest, nil
}

// measure returns the fastest variant that works. A larger gap needs less memory, so that more work items run at once,
// but more computation. The result is not final if a trial failed at run time, as when another program had the memory.
func (d *driver) measure(c *call) (best Variant, final bool, failure error) {
	d.close() // the trials need its memory
	fastest := 0.0
	final = true
	for _, teams := range []bool{false, true} {
		peak := 0.0
		for gap := uint64(1); gap <= maxGap; gap *= 2 {
			v := Variant{Gap: gap, Teams: teams}
			speed, err := d.try(c, v)
			if !c.reportAlive() {
				return best, false, ErrHung
			}
			final = final && isConclusive(speed, err)
			failure = cmp.Or(failure, err)
			if speed > fastest {
				best = v
				fastest = speed
			}
			peak = max(peak, speed)
			if speed > 0 && speed < peak/2 {
				break // larger gaps are slower still
			}
		}
	}
	d.speeds.Clear()
	if fastest == 0 {
		return best, false, cmp.Or(failure, ErrHung)
	}
	return best, final, nil
}

// isConclusive reports whether a trial would have the same result another time.
func isConclusive(speed float64, err error) bool { return speed > 0 || errors.Is(err, errCompile) }

// try returns the speed of a variant; 0 if it fails, or has hung in an earlier call.
func (d *driver) try(c *call, v Variant) (float64, error) {
	key := fmt.Sprint(v, c.job.N)
	if speed, tried := d.speeds.LoadOrStore(key, 0.0); tried {
		return speed.(float64), nil
	}
	trial := &driver{lib: d.lib, device: d.device, variant: v}
	defer trial.close()
	speed, err := trial.speed(c)
	if err != nil {
		return 0, err
	}
	d.speeds.Store(key, speed)
	return speed, nil
}

// speed returns the labels per second of a full launch, or an error if its labels are wrong.
func (d *driver) speed(c *call) (float64, error) {
	if err := d.prepare(c); err != nil {
		return 0, err
	}
	out := make([]byte, d.size.width*post.LabelSize)
	took, err := d.time(c, out)
	if err != nil {
		return 0, err
	}
	return float64(d.size.width) / max(took.Seconds(), 1e-9), c.sample(0, out)
}
