package farmsim

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// step is how long a proof continues at one speed before it notices the others.
const step = time.Minute

// Proof is a proof of data on one disk.
type Proof struct {
	// Seed stands for identity and challenge: it decides the luck.
	Seed  uint64
	Units uint32
	// Deadline and Nonces have the same meaning as in postdata.Job.
	Deadline time.Time
	Nonces   uint32
}

// Prove makes a proof with the server's scheduler. It keeps nothing for a later attempt, like a read-only disk.
func (d *Disk) Prove(ctx context.Context, p Proof) (postdata.Cost, error) {
	stagger(p.Seed)
	s := d.server
	w := &work{
		Disk: d, seed: p.Seed, size: s.model.Bytes(p.Units), solved: make(map[uint32]bool),
		hashes: forecast.Hashes(s.params.PowDifficulty) * float64(p.Units),
	}
	job := postdata.Job{
		Devices: map[string]uint64{d.Name: uint64(w.size)}, Deadline: p.Deadline, Nonces: p.Nonces, Model: s.model,
		Hashes: w.hashes, Local: true,
	}
	if s.cpu.RemoteHashRate > 0 {
		job.Remote = post.MaxNonceGroup + 1
	}
	return s.Scheduler.Run(ctx, job, w)
}

// stagger sleeps for up to a millisecond, which a seed decides. Goroutines that wake at the same instant run in any
// order. So each calls this with a seed of its own before it touches anything shared, and a simulation is repeatable.
func stagger(seed uint64) {
	time.Sleep(1 + time.Duration(rand.NewPCG(seed, seed).Uint64()%uint64(time.Millisecond)))
}

// work implements postdata.Work.
type work struct {
	*Disk
	seed         uint64
	size, hashes float64

	mu     sync.Mutex
	solved map[uint32]bool
	// The pass has the nonce groups from first to before end, and has read some bytes.
	first, end uint32
	read       float64
}

// random returns the source for one purpose, so that no result depends on the order of goroutines.
func (w *work) random(group, purpose uint32) *rand.Rand {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], w.seed)
	seed[8] = byte(group)
	seed[9] = byte(purpose)
	return rand.New(rand.NewChaCha8(seed))
}

// Missing implements postdata.Work.
func (w *work) Missing(nonces uint32) (groups []uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.end = min(w.first+post.NonceGroup(nonces), post.MaxNonceGroup+1)
	for group := w.first; group < w.end; group++ {
		if !w.solved[group] {
			groups = append(groups, group)
		}
	}
	return groups
}

// Solve implements postdata.Work.
func (w *work) Solve(ctx context.Context, group uint32, remote bool) error {
	stagger(w.seed + 1<<60)
	solve := w.server.solve
	purpose := uint32(0)
	if remote {
		solve = w.server.solveRemotely
		purpose = 1
	}
	if err := solve(ctx, w.random(group, purpose).ExpFloat64()*w.hashes); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.solved[group] = true
	return nil
}

func (s *Server) solve(ctx context.Context, hashes float64) error {
	s.locked(func() { s.solvers++ })
	defer s.locked(func() { s.solvers-- })
	for hashes > 0 {
		rate := s.hashRate()
		done := min(hashes, rate*step.Seconds())
		if err := actor.Sleep(ctx, seconds(done/rate)); err != nil {
			return err
		}
		hashes -= done
	}
	return nil
}

func (s *Server) solveRemotely(ctx context.Context, hashes float64) error {
	select {
	case s.pool <- struct{}{}:
		defer func() { <-s.pool }()
		return actor.Sleep(ctx, seconds(hashes/s.cpu.RemoteHashRate))
	case <-ctx.Done():
		return ctx.Err()
	}
}

// proofAt returns the bytes after which the first nonce of the pass has K2 labels; it may be beyond the data.
func (w *work) proofAt() float64 {
	first := 2.0
	for group := w.first; group < w.end; group++ {
		random := w.random(group, 2)
		for range post.NoncesPerGroup {
			at := 0.0
			for k := uint32(0); k < w.server.params.K2 && at < first; k++ {
				at += random.ExpFloat64() / float64(w.server.params.K1)
			}
			first = min(first, at)
		}
	}
	return first * w.size
}

// Read implements postdata.Work.
func (w *work) Read(ctx context.Context, turn *postdata.Turn) (found bool, err error) {
	stagger(w.seed + 2<<60)
	s := w.server
	end := min(w.proofAt(), w.size)
	s.locked(func() {
		w.readers++
		s.threads += turn.Threads
		w.stats.Readers = max(w.stats.Readers, w.readers)
	})
	defer s.locked(func() {
		w.readers--
		s.threads -= turn.Threads
	})
	for w.read < end {
		if err := w.readStep(ctx, turn, end); err != nil {
			return false, err
		}
	}
	return end < w.size, nil
}

// readStep reads as fast as the disk and the cores allow.
func (w *work) readStep(ctx context.Context, turn *postdata.Turn, end float64) error {
	s := w.server
	groups := w.end - w.first
	perCore := s.cpu.ScanRate / float64(groups)
	var alone, disk, demand, rate float64
	s.locked(func() {
		alone = w.rate
		disk = w.sharedRate()
		demand = min(disk/perCore, float64(turn.Threads))
		s.demand += demand
		rate = demand * perCore * s.scanningCores() / s.demand
	})
	defer s.locked(func() { s.demand -= demand })
	if alone == 0 {
		return ErrDead
	}
	until := min(w.read+rate*step.Seconds(), end)
	bytes := until - w.read
	if err := actor.Sleep(ctx, seek+seconds(bytes/rate)); err != nil {
		return err
	}
	w.read = until
	s.locked(func() { w.stats.Reading += seconds(bytes / alone) })
	turn.Read(uint64(bytes), seek+seconds(bytes/disk))
	turn.Scanned(uint64(bytes), groups, seconds(bytes/perCore))
	return nil
}

// EndPass implements postdata.Work.
func (w *work) EndPass() (nonces uint32, err error) {
	nonces = (w.end - w.first) * post.NoncesPerGroup
	w.first = w.end
	if w.read == w.size && w.end > post.MaxNonceGroup {
		err = postdata.ErrNoProof
	}
	w.read = 0
	return nonces, err
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
