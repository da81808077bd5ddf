package postdata

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// readers is the number of batches that are read from a disk at a time. Disks need several
	// requests for their full speed.
	readers = 4
	// maxCached is the size in bytes of data that may stay in the kernel's cache for the next pass.
	maxCached  = 1 << 30
	sectorSize = SectorLabels * post.LabelSize
	// maxUnreadable is the number of unreadable sectors in a pass after which a disk counts as lost.
	maxUnreadable = 64
)

// batch is a part of a file that is read and scanned at once.
type batch struct {
	file uint64
	off  uint64 // bytes
	data []byte
}

// filesByDisk returns the numbers of the label files by the device that has them.
func (f *folder) filesByDisk(layout post.Layout) (map[uint64][]uint64, error) {
	disks := make(map[uint64][]uint64)
	for k := range layout.Files {
		info, err := f.stat(FileName(k))
		if err != nil {
			return nil, err
		}
		inode, ok := hostos.InodeOf(info)
		if !ok { // Windows has drives
			inode.Device = uint64(crc32.ChecksumIEEE([]byte(filepath.VolumeName(f.path))))
		}
		disks[inode.Device] = append(disks[inode.Device], k)
	}
	return disks, nil
}

// readDisk reads the files of one disk in order. It calls start when it has the disk.
func (s *scan) readDisk(ctx context.Context, device uint64, files []uint64, start func()) {
	disk := s.cfg.Scheduler.disk(device).turn(s.cfg.Deadline)
	defer disk.until(ctx)()
	for _, k := range files {
		if !disk.acquire(ctx) {
			return
		}
		start()
		s.readFile(ctx, disk, k)
	}
}

// readFile reads what is not scanned of a file into free buffers.
func (s *scan) readFile(ctx context.Context, disk *turn, k uint64) {
	f, err := s.dir.open(FileName(k))
	if err != nil {
		s.stop(fmt.Errorf("prove: %w", err))
		return
	}
	defer s.dir.closeFile(f)
	var from io.ReaderAt = f
	if s.layout.Labels*post.LabelSize > maxCached {
		from = uncached(f)
	}
	reading, ctx := actor.NewGroup(ctx)
	defer reading.Join()
	reading.SetLimit(readers)
	size := s.layout.InFile(k) * post.LabelSize
	for off := s.scanned[k]; off < size && disk.acquire(ctx); off += s.size {
		b := batch{file: k, off: off}
		select {
		case buffer := <-s.free:
			b.data = buffer[:min(s.size, size-off)]
		case <-ctx.Done():
			return
		}
		reading.Spawn(func() {
			if err := s.read(from, b); err != nil {
				s.stop(fmt.Errorf("prove: %w", err))
			}
			s.filled <- b
		})
		s.saveSometimes()
	}
}

// read fills a batch. The labels of unreadable sectors are computed: they must not cost an epoch.
func (s *scan) read(f io.ReaderAt, b batch) error {
	done := s.dir.call()
	n, err := f.ReadAt(b.data, int64(b.off))
	done()
	switch {
	case n == len(b.data):
		return nil
	case errors.Is(err, io.EOF):
		return &AlteredError{File: FileName(b.file), Offset: b.off + uint64(n), Reason: "file ends early"}
	case errors.Is(err, syscall.EIO) && len(b.data) > sectorSize:
		return s.readSectors(f, b)
	}
	err = fmt.Errorf("%s is unreadable at byte %d: %w", FileName(b.file), b.off, err)
	if !errors.Is(err, syscall.EIO) || s.unreadable.Add(1) > maxUnreadable {
		return err
	}
	if s.cfg.Damaged != nil {
		s.cfg.Damaged(err)
	}
	labeler, err := post.NewLabeler(s.cfg.Params.Scrypt)
	if err == nil {
		labeler.Range(post.Commitment(s.meta.NodeID, s.meta.CommitmentATX), s.firstLabel(b), b.data, nil)
	}
	return err
}

func (s *scan) readSectors(f io.ReaderAt, b batch) error {
	for at := 0; at < len(b.data) && s.ctx.Err() == nil; at += sectorSize {
		sector := batch{file: b.file, off: b.off + uint64(at), data: b.data[at:min(at+sectorSize, len(b.data))]}
		if err := s.read(f, sector); err != nil {
			return err
		}
	}
	return nil
}
