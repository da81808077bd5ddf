package postdata

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// Errors of a Supplier. Any other error means that the copy lacks these labels.
var (
	// ErrBadSectors means that a part of a file cannot be read, although its disk works.
	ErrBadSectors = errors.New("postdata: unreadable sectors")
	// ErrBusy means that the disk has a proof or a verification to make. The read is repeated later.
	ErrBusy = errors.New("postdata: the disk is busy with more urgent work")
	// ErrUnreachable means that the copy may be fine, but its disk is away or its worker does not answer.
	ErrUnreachable = errors.New("postdata: the source cannot be reached")
)

// Supplier reads another copy of the same data, on this machine or on another one.
type Supplier interface {
	Metadata(ctx context.Context) (*post.Metadata, error)
	// ReadLabels fills part from label file k, beginning at an offset in bytes.
	ReadLabels(ctx context.Context, k, offset uint64, part []byte) error
}

// busyPause is the time after which a read from a busy disk is repeated.
const busyPause = time.Second

// readWhenIdle is Supplier.ReadLabels, but waits while the disk is busy.
func readWhenIdle(ctx context.Context, from Supplier, k, offset uint64, part []byte) error {
	for {
		err := from.ReadLabels(ctx, k, offset, part)
		if !errors.Is(err, ErrBusy) {
			return err
		}
		if err := actor.Sleep(ctx, busyPause); err != nil {
			return err
		}
	}
}

// Local is a Supplier for a directory on this machine. Each read opens its file anew, and bypasses the kernel's cache.
type Local struct{ Dir Dir }

// Metadata implements Supplier.
func (l Local) Metadata(context.Context) (*post.Metadata, error) { return LoadMetadata(l.Dir) }

// ReadLabels implements Supplier.
func (l Local) ReadLabels(_ context.Context, k, offset uint64, part []byte) error {
	f, err := l.Dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	return f.readPart(FileName(k), offset, part)
}

func (f *folder) readPart(name string, offset uint64, part []byte) error {
	file, err := f.open(name)
	if err != nil {
		return err
	}
	defer f.closeFile(file)
	if offset == 0 { // where direct reads are not possible, the cache must not answer for the disk
		dropCache(file, 0, 0)
	}
	_, err = f.readLabels(name, uncached(file), part, offset)
	if errors.Is(err, syscall.EIO) && f.checkDiskReadable() == nil {
		err = fmt.Errorf("%w: %w", ErrBadSectors, err)
	}
	if err != nil {
		return fmt.Errorf("%s at byte %d: %w", file.Name(), offset, err)
	}
	return nil
}
