package verifying

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/post"
)

// Priority orders proofs; the smallest is first.
type Priority uint8

// Priorities.
const (
	// Local is for the ATXs of local identities, and those that they build on.
	Local Priority = iota
	Gossip
	Sync
)

const (
	// queueLength is the number of proofs of a priority that wait; then callers do.
	queueLength = 1024
	// MaxBatch fills the widest kernel with one label of each proof.
	MaxBatch = 8
)

// Config configures a Pool.
type Config struct {
	// Workers is the number of cores in use, MinWorkers that while Proving; both at least 1.
	Workers, MinWorkers int
	// Proving, if set, reports whether proofs of this process need the cores.
	Proving func() bool
	// Verified, if set, is called after each batch of a worker, with its CPU time.
	Verified func(proofs int, took time.Duration)
}

// Pool verifies proofs by priority. It is safe for concurrent use.
type Pool struct {
	cfg      Config
	verifier *post.Verifier
	queues   [Sync + 1]chan job
	running  actor.Group
	// valid has the proofs that Local has found valid in all their indices.
	valid cache.LRU[proofKey, struct{}]

	mu      sync.Mutex // also for receiving from queues
	workers int
}

// job is a proof in a queue.
type job struct {
	ctx    context.Context //nolint:containedctx // of the caller that waits
	task   post.Task
	result chan error
}

// New returns a pool. The verifier should allow cfg.Workers callers.
func New(verifier *post.Verifier, cfg Config) *Pool {
	p := &Pool{cfg: cfg, verifier: verifier, valid: cache.New[proofKey, struct{}](rememberedProofs)}
	for i := range p.queues {
		p.queues[i] = make(chan job, queueLength)
	}
	return p
}

// Verify returns the result of post.Verifier.Verify for each task, or the error of ctx.
func (p *Pool) Verify(ctx context.Context, priority Priority, tasks []post.Task) []error {
	results := make([]chan error, len(tasks))
	for i := range tasks {
		results[i] = make(chan error, 1)
		if p.isKnownValid(&tasks[i]) {
			results[i] <- nil
			continue
		}
		select {
		case p.queues[priority] <- job{ctx, tasks[i], results[i]}:
			p.startWorkerIfAllowed()
		case <-ctx.Done():
		}
	}
	errs := make([]error, len(tasks))
	for i := range results {
		select {
		case errs[i] = <-results[i]:
		case <-ctx.Done():
			errs[i] = ctx.Err()
		}
	}
	return errs
}

// Close waits for the workers. Call it when no Verify is in progress.
func (p *Pool) Close() { p.running.Join() }

// limit returns the number of workers that may run now.
func (p *Pool) limit() int {
	if p.cfg.Proving != nil && p.cfg.Proving() {
		return max(min(p.cfg.MinWorkers, p.cfg.Workers), 1)
	}
	return max(p.cfg.Workers, 1)
}

// startWorkerIfAllowed starts a worker if the limit allows it.
func (p *Pool) startWorkerIfAllowed() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.workers < p.limit() {
		p.workers++
		p.running.Spawn(p.work)
	}
}

func (p *Pool) work() {
	for jobs := p.next(); jobs != nil; jobs = p.next() {
		p.startWorkerIfAllowed() // proving may have ended
		p.verify(slices.DeleteFunc(jobs, func(j job) bool { return j.ctx.Err() != nil }))
	}
}

// next returns a worker's share of the most urgent queue, or nil if the worker must end.
func (p *Pool) next() []job {
	p.mu.Lock()
	defer p.mu.Unlock()
	limit := p.limit()
	for _, queue := range p.queues {
		// A worker beyond the limit gets no jobs, and so ends.
		if waiting := len(queue); waiting > 0 && p.workers <= limit {
			share := (waiting + limit - 1) / limit // rounded up
			jobs := make([]job, min(share, MaxBatch))
			for i := range jobs {
				jobs[i] = <-queue
			}
			return jobs
		}
	}
	p.workers--
	return nil
}

// verify verifies jobs as one batch, and sends each its result. A panic becomes the error of all of them.
func (p *Pool) verify(jobs []job) {
	tasks := make([]post.Task, len(jobs))
	for i := range jobs {
		tasks[i] = jobs[i].task
	}
	var errs []error
	var took time.Duration
	panicked := actor.Safely(func() error {
		took = cpuTimeOf(func() { errs = p.verifier.VerifyBatch(tasks) })
		return nil
	})
	if panicked != nil {
		errs = slices.Repeat([]error{panicked}, len(jobs))
	}
	if p.cfg.Verified != nil {
		p.cfg.Verified(len(jobs), took)
	}
	for i := range jobs {
		jobs[i].result <- errs[i]
	}
}
