package postdata

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/post"
)

const sector = SectorLabels * post.LabelSize

// draws is how often a probe looks for a sector outside the slow ranges.
const draws = 16

// sectors has buffers on the heap, where they are aligned. A read into another one would fall back to the cache.
var sectors = sync.Pool{New: func() any { return new([sector]byte) }}

// Probe reads a random sector of a file from the device. The kernel's cache still answers for a disk that has died.
// It avoids slow ranges, and reads nothing of a file that has hardly anything else.
func Probe(dir Dir, name string) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	file, err := f.open(name)
	if err != nil {
		return err
	}
	defer f.closeFile(file)
	defer diskwatch.Read(f.path)()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	buffer := sectors.Get().(*[sector]byte)
	defer sectors.Put(buffer)
	for range draws {
		if off := rand.Int64N(max(1, info.Size()/sector)) * sector; !f.overlapsSlowRange(name, uint64(off), sector) {
			_, err = uncached(file).ReadAt(buffer[:], off)
			break
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// isDiskAlive reports whether one of a few random sectors of some files can be read. If not, the slow ranges that were
// recorded show only an outage.
func isDiskAlive(dir Dir, names ...string) bool {
	for range probes {
		if Probe(dir, names[rand.IntN(len(names))]) == nil {
			return true
		}
	}
	ForgetSlow(dir.String())
	return false
}

// checkDiskReadable fails if the label files cannot be read at all.
func (f *folder) checkDiskReadable() error {
	files, err := f.listWithHidden()
	var names []string
	for _, file := range files {
		names = append(names, file.name)
	}
	if len(names) > 0 && !isDiskAlive(f.dir, names...) {
		return fmt.Errorf("%s: the disk cannot be read: %w", f.path, syscall.EIO)
	}
	return err
}
