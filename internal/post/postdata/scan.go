package postdata

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/post"
)

// maxBuffers limits the memory of a disk's buffers in bytes.
const maxBuffers = 32 << 20

// buffers returns how many buffers a scan needs, and their size in bytes: one for each thread,
// and at least as many again that are being read or are ready.
func buffers(threads int) (count, size int) {
	count = threads + max(threads, 2*readers)
	size = post.ScanBatch
	for count*size > maxBuffers && size > post.ScanChunk {
		size /= 2
	}
	return count, size
}

// scan is one turn of a proof on a disk: its reader fills buffers, and threads scan them.
type scan struct {
	*prover
	folder *folder
	turn   *Turn
	stop   context.CancelCauseFunc
	free   chan []byte
	filled chan batch
	size   uint64 // of a buffer
	busy   busyClock
	// ahead has the batches that were scanned before an earlier one of their file, by file and offset. They count
	// after that one, so the prover's work always describes the start of each file. Its mutex guards the map.
	ahead map[[2]uint64]scannedBatch
}

type scannedBatch struct {
	size uint64
	hits []post.Hit
}

func newScan(p *prover, f *folder, turn *Turn) *scan {
	count, size := buffers(turn.Threads)
	return &scan{
		prover: p, folder: f, turn: turn, free: make(chan []byte, count), filled: make(chan batch, count),
		size: min(uint64(size), p.layout.InFile(0)*post.LabelSize), ahead: make(map[[2]uint64]scannedBatch),
	}
}

// run scans until a nonce has won, the disk's data ends, or an error occurs.
func (s *scan) run(ctx context.Context, scanner *post.Scanner) error {
	ctx, s.stop = context.WithCancelCause(ctx)
	defer s.stop(nil)
	for range cap(s.free) {
		s.free <- make([]byte, s.size)
	}
	threads, scanning := actor.NewGroup(ctx)
	defer threads.Join() // also after a panic of a reader
	finish := sync.OnceFunc(func() { close(s.filled) })
	defer finish()
	for range s.turn.Threads {
		threads.Spawn(func() { s.scanAll(scanning, scanner.Clone()) })
	}
	for _, k := range s.disks[s.turn.Device] {
		if scanning.Err() == nil {
			s.readFile(scanning, k)
		}
	}
	finish()
	threads.Join()
	return context.Cause(ctx)
}

// scanAll scans batches until there are none; after the end of the turn it only releases
// them.
func (s *scan) scanAll(ctx context.Context, scanner *post.Scanner) {
	cpu.Nice(s.cfg.Nice)
	s.cfg.Cores.Pin(int(s.turn.s.started.Add(1))) // the threads of several disks must not begin with the same core
	core := s.turn.s.cores.turn(s.turn.due)
	defer core.releaseAtEnd(ctx)()
	start, end := scanner.Nonces()
	var hits []post.Hit
	for b, ok := s.next(core); ok; b, ok = s.next(core) {
		if b.skipped {
			s.countBatch(b, nil)
		} else if core.acquire(ctx) {
			began := time.Now()
			hits = scanner.Scan(b.data, s.firstLabel(b), hits[:0])
			s.turn.Scanned(uint64(len(b.data)), post.NonceGroup(end-start), time.Since(began))
			s.countBatch(b, hits)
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

// countBatch counts a batch and its hits, once all earlier batches of its file are counted. A proof ends the scan.
func (s *scan) countBatch(b batch, hits []post.Hit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &s.work
	s.ahead[[2]uint64{b.file, b.off}] = scannedBatch{uint64(len(b.data)), slices.Clone(hits)}
	// The tally outlives a scan, but it must check labels through a folder that is still open.
	s.tally.Sound = s.rightIndices
	for w.Proof == nil {
		at := [2]uint64{b.file, w.Scanned[b.file]}
		next, ok := s.ahead[at]
		if !ok {
			return
		}
		delete(s.ahead, at)
		w.Scanned[b.file] += next.size
		if nonce, indices, won := s.tally.Add(next.hits); won {
			proof := post.Finish(nonce, indices, w.Pows[post.NonceGroup(nonce)], s.layout.Labels)
			w.Proof = &proof
		}
		s.progress(next.size)
	}
	s.stop(nil)
}
