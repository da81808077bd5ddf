package postdata

import (
	"errors"
	"io"
	"math/rand/v2"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/post"
)

const sector = SectorLabels * post.LabelSize

// sectors has buffers on the heap, where they are aligned. A read into another one would fall back to the cache.
var sectors = sync.Pool{New: func() any { return new([sector]byte) }}

// Probe reads a random sector of a file from the device. The kernel's cache still answers for a disk that has died.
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
	_, err = uncached(file).ReadAt(buffer[:], rand.Int64N(max(1, info.Size()/sector))*sector)
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// alive reports whether one of a few random sectors of some files can be read.
func alive(dir Dir, names ...string) bool {
	for range probes {
		if Probe(dir, names[rand.IntN(len(names))]) == nil {
			return true
		}
	}
	return false
}
