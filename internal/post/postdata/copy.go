package postdata

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// copyFile is a label file until its copy is verified.
const copyFile = "postdata_copy.tmp"

// ErrCopy means that a disk returned other bytes than were written to it.
var ErrCopy = errors.New("postdata: the copy differs from its source")

// maxComputed is the number of unreadable parts of a file that a copy computes, on one core.
const maxComputed = 4

// CopyConfig configures Copy. All fields are required.
type CopyConfig struct {
	Scrypt post.Scrypt
	// Yield is called before each read. It may wait for more urgent work, until ctx ends.
	Yield func(ctx context.Context)
	// Progress gets the number of labels that are done.
	Progress func(labels uint64)
	// Skipped is called for each file that the source cannot provide.
	Skipped func(error)
}

// Copy copies the metadata and the label files that a directory lacks. A file gets its name only after it was read back
// from the disk and compared, so a repeat resumes. The source is only read. Files that are incomplete there, or have
// more than a few unreadable parts, are left to a Session.
func Copy(ctx context.Context, from, to Dir, cfg CopyConfig) (err error) {
	c := &copier{CopyConfig: cfg, buffer: make([]byte, maxUnsynced)}
	if c.source, err = from.open(); err != nil {
		return err
	}
	defer c.source.close()
	m, layout, err := c.source.metadataAndLayout()
	if err != nil {
		return err
	}
	if c.target, err = to.openOrCreate(); err != nil {
		return diskError(err)
	}
	defer c.target.close()
	unlock, err := c.target.lock()
	if err != nil {
		return err
	}
	defer unlock()
	if err := c.prepareTargetMetadata(m); err != nil {
		return err
	}
	c.commitment = post.Commitment(m.NodeID, m.CommitmentATX)
	for k := range layout.Files {
		c.first = layout.FirstOf(k)
		c.computed = 0
		if err := c.file(ctx, FileName(k), layout.InFile(k)*post.LabelSize); err != nil {
			return fmt.Errorf("copy %s to %s: %w", FileName(k), to, errors.Join(err, c.removeTemporaryFile()))
		}
	}
	return c.removeTemporaryFile()
}

type copier struct {
	CopyConfig
	source, target *folder
	buffer         []byte
	commitment     [32]byte
	// first is the index of the first label of the present file, and computed counts its unreadable parts.
	first, computed uint64
}

// prepareTargetMetadata gives the target the metadata, unless it has labels of other data.
func (c *copier) prepareTargetMetadata(m *post.Metadata) error {
	labels, err := c.target.countLabels()
	if err != nil {
		return err
	}
	if labels == 0 {
		return c.target.saveMetadata(m)
	}
	has, err := c.target.metadata()
	if err != nil {
		return err
	}
	return sameData(has, m)
}

func (c *copier) removeTemporaryFile() error {
	if err := c.target.remove(copyFile); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// file copies one label file, unless the target has begun it. A file that the source cannot provide is skipped.
func (c *copier) file(ctx context.Context, name string, size uint64) error {
	if info, err := c.target.stat(name); err == nil && info.Size() > 0 { // a Session completes it
		return nil
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := c.removeTemporaryFile(); err != nil {
		return err
	}
	out, err := c.target.openLabels(copyFile)
	if err != nil {
		return diskError(err)
	}
	w := newWriter(out, c.target.path, min(size, maxUnsynced))
	written, unreadable := c.read(ctx, c.source, name, size, func(end uint64, part []byte) bool {
		buffer := w.buffer(uint64(len(part)))
		if buffer != nil {
			w.full <- buffer[:copy(buffer, part)]
			c.Progress(c.first + end/post.LabelSize)
		}
		return buffer != nil
	})
	err = w.close()
	// The file leaves the kernel's cache, so that the verification reads what the disk has stored.
	c.evict(out)
	switch {
	case ctx.Err() != nil:
		return canceled(ctx)
	case err != nil:
		return err
	case unreadable != nil:
		c.Skipped(unreadable)
		return nil
	}
	return c.verifyAndRename(ctx, name, size, written)
}

// evict closes a written file, so that the next read comes from the disk.
func (c *copier) evict(file *os.File) {
	defer c.target.watchCall()()
	dropCache(file, 0, 0)
	_ = file.Close() // it is synced
}

// verifyAndRename gives the copy its name if the disk returns what was written.
func (c *copier) verifyAndRename(ctx context.Context, name string, size uint64, written []byte) error {
	stored, err := c.read(ctx, c.target, copyFile, size, func(uint64, []byte) bool { return true })
	if err != nil {
		return err
	}
	if string(stored) != string(written) {
		return ErrCopy
	}
	defer c.target.watchCall()()
	if err := c.target.root.Rename(copyFile, name); err != nil {
		return err
	}
	return hostos.SyncDir(c.target.root)
}

// read returns the hash of the first bytes of a file. It passes them to use until that returns false.
func (c *copier) read(
	ctx context.Context, in *folder, name string, size uint64, use func(end uint64, part []byte) bool,
) ([]byte, error) {
	file, err := in.open(name)
	if err != nil {
		return nil, err
	}
	defer in.closeFile(file)
	direct := uncached(file)
	hash := sha256.New()
	for at, more := uint64(0), true; at < size && more; {
		c.Yield(ctx)
		if ctx.Err() != nil {
			return nil, canceled(ctx)
		}
		part := c.buffer[:min(size-at, uint64(len(c.buffer)))]
		_, err := in.readLabels(name, direct, part, at)
		if errors.Is(err, syscall.EIO) && c.mayCompute(in) {
			err = c.compute(ctx, at, part)
		}
		if err != nil {
			return nil, fmt.Errorf("%s at byte %d: %w", file.Name(), at, err)
		}
		hash.Write(part)
		at += uint64(len(part))
		more = use(at, part)
	}
	return hash.Sum(nil), nil
}

// mayCompute reports whether an unreadable part is one of few in a source whose disk still works.
func (c *copier) mayCompute(in *folder) bool {
	return in == c.source && c.computed < maxComputed && in.checkDiskReadable() == nil
}

// compute replaces an unreadable part of the present file.
func (c *copier) compute(ctx context.Context, offset uint64, part []byte) error {
	c.computed++
	labeler, err := post.NewLabeler(c.Scrypt)
	if err != nil {
		return err
	}
	for at := 0; at < len(part); at += sectorSize {
		first := c.first + (offset+uint64(at))/post.LabelSize
		labeler.Range(c.commitment, first, part[at:min(at+sectorSize, len(part))], nil)
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}
