package postdata

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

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
	// maxUnreadable is the number of unreadable sectors in a pass whose labels are computed.
	maxUnreadable = 64
	// probes is the number of random sectors that must fail as well before a disk counts as lost.
	probes = 3
)

// batch is a part of a file that is read and scanned at once.
type batch struct {
	file uint64
	off  uint64 // bytes
	data []byte
	// skipped is set if the data could not be read, and is not scanned.
	skipped bool
}

// filesByDisk returns the numbers of the label files by the physical device that has them.
func (f *folder) filesByDisk(layout post.Layout) (map[string][]uint64, error) {
	disks := make(map[string][]uint64)
	devices := make(map[uint64]string)
	for k := range layout.Files {
		info, err := f.stat(FileName(k))
		if err != nil {
			return nil, err
		}
		inode, _ := hostos.InodeOf(info) // without one, all files are on one drive
		device, ok := devices[inode.Device]
		if !ok {
			done := f.watchCall()
			device, err = hostos.Device(filepath.Join(f.path, FileName(k)))
			done()
			if err != nil {
				return nil, err
			}
			devices[inode.Device] = device
		}
		disks[device] = append(disks[device], k)
	}
	return disks, nil
}

// busyClock measures the time in which a disk has at least one request. So a disk that waits for the cores does not
// seem slow.
type busyClock struct {
	mu       sync.Mutex
	requests int
	since    time.Time
}

// add changes the number of requests, and returns the busy time since the last change.
func (c *busyClock) add(requests int) (busy time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if c.requests > 0 {
		busy = now.Sub(c.since)
	}
	c.requests += requests
	c.since = now
	return busy
}

// readFile reads what is not scanned of a file into free buffers.
func (s *scan) readFile(ctx context.Context, k uint64) {
	s.mu.Lock()
	off := s.work.Scanned[k]
	s.mu.Unlock()
	size := s.layout.InFile(k) * post.LabelSize
	if off >= size {
		return
	}
	f, err := s.folder.open(FileName(k))
	if err != nil {
		s.stop(fmt.Errorf("prove: %w", err))
		return
	}
	defer s.folder.closeFile(f)
	var from io.ReaderAt = f
	if !s.mayUseCache {
		from = uncached(f)
	}
	reading, ctx := actor.NewGroup(ctx)
	defer reading.Join()
	reading.SetLimit(readers)
	for ; off < size && ctx.Err() == nil; off += s.size {
		b := batch{file: k, off: off}
		select {
		case buffer := <-s.free:
			b.data = buffer[:min(s.size, size-off)]
		case <-ctx.Done():
			return
		}
		reading.Spawn(func() {
			busy := s.busy.add(1)
			if err := s.fill(ctx, from, &b); err != nil {
				s.stop(fmt.Errorf("prove: %w", err))
			}
			busy += s.busy.add(-1)
			s.turn.Read(uint64(len(b.data)), busy)
			s.filled <- b
		})
	}
}

// fill reads a batch, or skips it if it has more damage than can be computed in time. That makes a proof less likely
// only by the share of its labels. It fails if the whole disk is lost.
func (s *scan) fill(ctx context.Context, f io.ReaderAt, b *batch) error {
	knownSlow := s.folder.overlapsSlowRange(FileName(b.file), b.off, len(b.data))
	err := s.read(ctx, f, *b)
	if !errors.Is(err, syscall.EIO) {
		return err
	}
	// The damage is only local if the range was known to be slow, or if other sectors of the disk can be read.
	b.skipped = knownSlow || isDiskAlive(s.dir, s.filesBeside(b.file)...)
	if b.skipped {
		return nil
	}
	return err
}

// filesBeside returns the names of the files on the device that has file k.
func (s *scan) filesBeside(k uint64) (names []string) {
	for _, files := range s.disks {
		if slices.Contains(files, k) {
			for _, other := range files {
				names = append(names, FileName(other))
			}
		}
	}
	return names
}

// read fills a batch. The labels of unreadable sectors are computed: they must not cost an epoch.
func (s *scan) read(ctx context.Context, f io.ReaderAt, b batch) error {
	n, err := s.folder.readLabels(FileName(b.file), f, b.data, b.off)
	switch {
	case n == len(b.data):
		return nil
	case errors.Is(err, io.EOF):
		return &AlteredError{File: FileName(b.file), Offset: b.off + uint64(n), Reason: "file ends early"}
	case errors.Is(err, syscall.EIO) && len(b.data) > sectorSize:
		return s.readSectors(ctx, f, b)
	}
	err = fmt.Errorf("%s is unreadable at byte %d: %w", FileName(b.file), b.off, err)
	if !errors.Is(err, syscall.EIO) {
		return err
	}
	if s.cfg.Damaged != nil {
		s.cfg.Damaged(s.firstLabel(b), err)
	}
	if s.unreadable.Add(1) > maxUnreadable {
		return err
	}
	labeler, err := post.NewLabeler(s.cfg.Params.Scrypt)
	if err == nil {
		labeler.Range(post.Commitment(s.meta.NodeID, s.meta.CommitmentATX), s.firstLabel(b), b.data, nil)
	}
	return err
}

func (s *scan) readSectors(ctx context.Context, f io.ReaderAt, b batch) error {
	for at := 0; at < len(b.data) && ctx.Err() == nil; at += sectorSize {
		sector := batch{file: b.file, off: b.off + uint64(at), data: b.data[at:min(at+sectorSize, len(b.data))]}
		if err := s.read(ctx, f, sector); err != nil {
			return err
		}
	}
	return ctx.Err()
}
