package postdata

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/engine/cpu"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// maxBuffers limits the memory of all buffers in bytes.
const maxBuffers = 32 << 20

// buffers returns how many buffers a scan needs, and their size in bytes: one for each thread,
// and at least as many again that are being read or are ready.
func buffers(threads, disks int) (count, size int) {
	count, size = threads+max(threads, 2*readers*disks), post.ScanBatch
	for count*size > maxBuffers && size > post.ScanChunk {
		size /= 2
	}
	return count, size
}

// scan is one run over all data: readers of each disk fill buffers, threads scan them.
type scan struct {
	*prover
	ctx        context.Context //nolint:containedctx // ends with the pass
	stop       context.CancelCauseFunc
	free       chan []byte
	filled     chan batch
	size       uint64 // of a buffer
	unreadable atomic.Int64
	saving     sync.Mutex

	mu      sync.Mutex // hits are rare, and batches large
	now     Pass
	scanned []uint64             // bytes from the start of each file
	ahead   map[[2]uint64]uint64 // sizes of scanned batches after them, by file and offset
	tally   *post.Tally
	won     bool
	nonce   uint32
	indices []uint64
}

// newScan resumes the pass of the prover's work.
func newScan(ctx context.Context, p *prover, scanner *post.Scanner) *scan {
	count, size := buffers(p.cfg.Threads, len(p.disks))
	s := &scan{
		prover: p, now: p.work.pass(), scanned: make([]uint64, p.layout.Files), ahead: make(map[[2]uint64]uint64),
		free:   make(chan []byte, count),
		filled: make(chan batch, count), size: min(uint64(size), p.layout.InFile(0)*post.LabelSize),
		tally: post.NewTally(scanner, p.cfg.Params.K2),
	}
	s.ctx, s.stop = context.WithCancelCause(ctx)
	s.tally.Sound = p.sound
	copy(s.scanned, p.work.Scanned)
	for nonce, indices := range p.work.Good {
		for _, index := range indices {
			s.count([]post.Hit{{Nonce: nonce, Index: index}})
		}
	}
	return s
}

// run scans until a nonce has won, the data ends, or an error occurs. Afterwards, the
// prover's work has what was found.
func (s *scan) run(scanner *post.Scanner) error {
	var reading actor.Group
	scanning, ctx := actor.NewGroup(s.ctx)
	defer scanning.Join() // also after a panic of a reader
	finish := sync.OnceFunc(func() { close(s.filled) })
	defer finish()
	start := sync.OnceFunc(func() { // a thousand proofs may wait for a disk, without buffers and threads
		for range cap(s.free) {
			s.free <- make([]byte, s.size)
		}
		for thread := range s.cfg.Threads {
			scanning.Spawn(func() { s.scanAll(thread, scanner.Clone()) })
		}
	})
	for device, files := range s.disks {
		reading.Spawn(func() { s.readDisk(ctx, device, files, start) })
	}
	reading.Join()
	finish()
	scanning.Join()
	s.record()
	if s.won {
		return nil
	}
	return context.Cause(s.ctx)
}

// scanAll scans batches until there are none; after the end of the pass it only releases
// them.
func (s *scan) scanAll(thread int, scanner *post.Scanner) {
	cpu.Nice(s.cfg.Nice)
	s.cfg.Cores.Pin(thread)
	core := s.cfg.Scheduler.cores.turn(s.cfg.Deadline)
	defer core.until(s.ctx)()
	var hits []post.Hit
	for b, ok := s.next(core); ok; b, ok = s.next(core) {
		if core.acquire(s.ctx) {
			hits = scanner.Scan(b.data, s.firstLabel(b), hits[:0])
			s.done(b, hits)
		}
		s.free <- b.data
	}
}

// next returns a batch to scan. While it waits for the disk, other proofs have the core.
func (s *scan) next(core *turn) (b batch, ok bool) {
	select {
	case b, ok = <-s.filled:
	default:
		core.release()
		b, ok = <-s.filled
	}
	return b, ok
}

func (s *scan) firstLabel(b batch) uint64 { return s.layout.FirstOf(b.file) + b.off/post.LabelSize }

// done counts a batch and its hits.
func (s *scan) done(b batch, hits []post.Hit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count(hits)
	size := uint64(len(b.data))
	s.ahead[[2]uint64{b.file, b.off}] = size
	for at := [2]uint64{b.file, s.scanned[b.file]}; s.ahead[at] > 0; at[1] = s.scanned[b.file] {
		s.scanned[b.file] += s.ahead[at]
		delete(s.ahead, at)
	}
	s.now.Scanned += size
	s.progress(s.now, size)
}

func (s *scan) count(hits []post.Hit) {
	if s.won {
		return
	}
	if s.nonce, s.indices, s.won = s.tally.Add(hits); s.won {
		s.stop(nil)
	}
}

// saveSometimes saves what was found while the scan continues.
func (s *scan) saveSometimes() {
	if !s.saving.TryLock() {
		return // the reader of another disk does
	}
	defer s.saving.Unlock()
	if s.due(s.cfg.SaveEvery) {
		s.record()
		s.save(s.cfg.SaveEvery)
	}
}

// record puts what was found into the prover's work. Good labels after the first one of their file
// that is not scanned are found again.
func (s *scan) record() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.work.Scanned = slices.Clone(s.scanned)
	s.work.Good = s.tally.Good(func(index uint64) bool {
		k := index / s.layout.LabelsPerFile
		return k < s.layout.Files && (index-s.layout.FirstOf(k))*post.LabelSize < s.scanned[k]
	})
}
