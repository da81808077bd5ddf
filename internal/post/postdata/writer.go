package postdata

import (
	"os"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

// maxUnsynced is the number of bytes at the end of a file that a power cut can damage.
const maxUnsynced = 4 << 20

// writer appends batches of labels to a file while the next one is computed. It has two buffers,
// so an engine that is faster than the disk waits.
type writer struct {
	uncachedFile
	dir      string
	unsynced int
	// syncEvery is the most bytes that are written without a sync.
	syncEvery int
	free      chan []byte
	full      chan []byte
	ended     chan struct{}
	writing   actor.Group
}

// newWriter returns a writer for batches of at most size bytes. The caller must close it.
func newWriter(f *os.File, dir string, size uint64, syncEvery int) *writer {
	w := &writer{
		uncachedFile: uncached(f), dir: dir, syncEvery: syncEvery,
		free: make(chan []byte, 2), full: make(chan []byte, 2), ended: make(chan struct{}),
	}
	for range cap(w.free) {
		w.free <- make([]byte, size)
	}
	w.writing.Go(func() error {
		defer close(w.ended)
		return diskError(w.run())
	})
	return w
}

// buffer waits for a buffer to fill and send to full. It returns nil after the disk has failed.
func (w *writer) buffer(size uint64) []byte {
	select {
	case b := <-w.free:
		return b[:size]
	case <-w.ended:
		return nil
	}
}

// close returns when all batches are on disk.
func (w *writer) close() error {
	close(w.full)
	return w.writing.Wait()
}

func (w *writer) run() error {
	for labels := range w.full {
		for part := range slices.Chunk(labels, maxUnsynced) {
			if err := w.write(part); err != nil {
				return err
			}
		}
		w.free <- labels
	}
	defer diskwatch.Call(w.dir)()
	return w.file.Sync()
}

func (w *writer) write(labels []byte) error {
	defer diskwatch.Call(w.dir)()
	w.unsynced += len(labels)
	if w.unsynced > w.syncEvery {
		if err := w.file.Sync(); err != nil {
			return err
		}
		dropCache(w.file, 0, 0)
		w.unsynced = len(labels)
	}
	return w.append(labels)
}
