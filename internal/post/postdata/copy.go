package postdata

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// copyFile is a label file until its copy is verified.
const copyFile = "postdata_copy.tmp"

// ErrCopy means that a disk returned other bytes than were written to it.
var ErrCopy = errors.New("postdata: the copy differs from its source")

// CopyPart is the number of bytes that a copy reads, sends and writes at a time.
const CopyPart = 4 << 20

// copySyncEvery bounds the dirty pages of a copy on a file system without direct writes, so that its last sync is not
// taken for a hung disk. Only that sync is for durability, because a crash discards the temporary file.
const copySyncEvery = 64 * CopyPart

// maxComputed is the number of unreadable parts of a file that a copy computes, on one core.
const maxComputed = 4

// readBackEvery is the distance between the parts of a file that are read back, beginning with the first. Reading all
// of them would halve the speed of a hard disk. The old copy is deleted only after all bytes were compared
// (docs/design/storage.md).
const readBackEvery = 16 * CopyPart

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

// Copy copies the label files that a directory lacks, and writes m, the metadata of the source. A file gets its name
// only after it is on the disk and a sample was read back, so a repeat resumes. The source is only read. Files that are
// incomplete there, or have more than a few unreadable parts, are left to a Session.
func Copy(ctx context.Context, from Supplier, m *post.Metadata, to Dir, cfg CopyConfig) error {
	layout, err := m.Layout()
	if err != nil {
		return err
	}
	c := &copier{CopyConfig: cfg, source: from}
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
		if err := c.file(ctx, k, layout.InFile(k)*post.LabelSize); err != nil {
			return fmt.Errorf("copy %s to %s: %w", FileName(k), to, errors.Join(err, c.removeTemporaryFile()))
		}
	}
	return c.removeTemporaryFile()
}

type copier struct {
	CopyConfig
	source     Supplier
	target     *folder
	commitment [32]byte
	// first is the index of the first label of the current file, and computed counts its unreadable parts.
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

// file copies label file k, unless the target has begun it. A file that the source cannot provide is skipped.
func (c *copier) file(ctx context.Context, k, size uint64) error {
	if info, err := c.target.stat(FileName(k)); err == nil && info.Size() > 0 { // a Session completes it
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
	w := newWriter(out, c.target.path, min(size, CopyPart), copySyncEvery)
	written, unreadable := c.transfer(ctx, k, size, w)
	err = w.close()
	// The file leaves the kernel's cache, so that the verification reads what the disk has stored.
	c.evict(out)
	switch {
	case ctx.Err() != nil:
		return canceled(ctx)
	case err != nil:
		return err
	case errors.Is(unreadable, ErrUnreachable):
		return unreadable
	case unreadable != nil:
		c.Skipped(unreadable)
		return nil
	}
	return c.verifyAndRename(ctx, FileName(k), size, written)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// transfer passes file k from the source to a writer, and returns the CRC of the parts that will be read back. It ends
// early if the writer has failed.
func (c *copier) transfer(ctx context.Context, k, size uint64, w *writer) (crc uint32, _ error) {
	for at := uint64(0); at < size && ctx.Err() == nil; at += CopyPart {
		c.Yield(ctx)
		part := w.buffer(min(size-at, CopyPart))
		if part == nil {
			break
		}
		err := readWhenIdle(ctx, c.source, k, at, part)
		if errors.Is(err, ErrBadSectors) && c.computed < maxComputed {
			err = c.compute(ctx, at, part)
		}
		if err != nil {
			return 0, err
		}
		if at%readBackEvery == 0 {
			crc = crc32.Update(crc, castagnoli, part)
		}
		c.Progress(c.first + (at+uint64(len(part)))/post.LabelSize)
		w.full <- part
	}
	return crc, nil
}

// evict closes a written file, so that the next read comes from the disk.
func (c *copier) evict(file *os.File) {
	defer c.target.watchCall()()
	dropCache(file, 0, 0)
	_ = file.Close() // it is synced
}

// verifyAndRename gives the copy its name if the disk returns what was written.
func (c *copier) verifyAndRename(ctx context.Context, name string, size uint64, written uint32) error {
	stored := crc32.New(castagnoli)
	reader := partReader{folder: c.target, yield: c.Yield}
	for at := uint64(0); at < size; at += readBackEvery {
		if err := reader.read(ctx, copyFile, at, min(size-at, CopyPart), stored); err != nil {
			return err
		}
	}
	if stored.Sum32() != written {
		return ErrCopy
	}
	defer c.target.watchCall()()
	if err := c.target.root.Rename(copyFile, name); err != nil {
		return err
	}
	return hostos.SyncDir(c.target.root)
}

// compute replaces an unreadable part of the current file.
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
