package history

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"runtime"
	"unsafe"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chunk is the number of records that are computed or read together.
const chunk = 2048

// table is a file of records of 32 bytes. A failed read returns zeros and sets History.Err.
type table struct {
	file *os.File
	fail func(error)
}

func bytesOf(records []wire.Hash32) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(records))), 32*len(records))
}

func (t table) readAt(into []byte, offset int) {
	if _, err := t.file.ReadAt(into, int64(offset)); err != nil {
		t.fail(fmt.Errorf("read %s: %w", t.file.Name(), err))
	}
}

func (t table) read(from, to int) []wire.Hash32 {
	records := make([]wire.Hash32, max(to-from, 0))
	t.readAt(bytesOf(records), 32*from)
	return records
}

func (t table) pieces(from, to int) iter.Seq[[]wire.Hash32] {
	return func(yield func([]wire.Hash32) bool) {
		for at := from; at < to && yield(t.read(at, min(at+chunk, to))); {
			at += chunk
		}
	}
}

// openTable opens a table of n records. If it does not exist, fill computes its chunks on all cores.
func (h *History) openTable(
	ctx context.Context, name string, n int, fill func(from int, records []wire.Hash32),
) (table, error) {
	path := filepath.Join(h.dir, name)
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		h.progress(name)
		if err = h.writeTable(ctx, path, n, fill); err == nil {
			file, err = os.Open(path)
		}
	}
	if err != nil {
		return table{}, fmt.Errorf("table %s: %w", name, err)
	}
	h.files = append(h.files, file)
	return table{file, h.fail}, nil
}

// writeTable gives the file its name when it is complete.
func (h *History) writeTable(ctx context.Context, path string, n int, fill func(int, []wire.Hash32)) error {
	file, err := os.OpenFile(path+".new", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	err = inChunks(ctx, n, func(from, to int) error {
		records := make([]wire.Hash32, to-from)
		fill(from, records)
		_, err := file.WriteAt(bytesOf(records), 32*int64(from))
		return err
	})
	if err := errors.Join(err, h.Err(), file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// inChunks calls f on all cores for the chunks of the numbers below n.
func inChunks(ctx context.Context, n int, f func(from, to int) error) error {
	group, running := actor.NewGroup(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for from := 0; from < n && running.Err() == nil; from += chunk {
		group.Go(func() error { return f(from, min(from+chunk, n)) })
	}
	return errors.Join(group.Wait(), ctx.Err())
}
