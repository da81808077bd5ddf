package postworker

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// devices is the pool that all tasks share: each of them would use all memory of a device.
type devices struct {
	mu   sync.Mutex
	pool *provider.Pool
}

// setEngine sets what computes the labels of a task, and its batch size. The caller must call release at the end.
func (s *Service) setEngine(ctx context.Context, o *postdata.Options, rank uint64) (release func(), err error) {
	if s.gpus != nil {
		labels, _ := post.NumLabels(o.NumUnits, o.Params.LabelsPerUnit) // the session refuses an overflow
		o.Engine, o.BatchSize, release, err = s.useGPUs(ctx, labels, rank)
		return release, err
	}
	o.Engine, o.BatchSize, release = s.engine(ctx)
	return release, nil
}

// repairEngine returns what computes a damaged file, before all new data. It does not wait for GPU workers: a farm
// switches them off once its disks are full.
func (s *Service) repairEngine(ctx context.Context, end uint64) (post.Engine, uint64, func(), error) {
	local := func(cause error) (post.Engine, uint64, func()) {
		if cause != nil {
			s.deps.Log.Warn("GPU workers not available; repairing a file on this machine", "err", cause)
		}
		return s.engine(ctx)
	}
	var err error
	if s.gpus != nil {
		err = s.gpus.Probe(ctx)
	}
	if s.gpus == nil || err != nil {
		engine, batch, release := local(err)
		return engine, batch, release, nil
	}
	remote, stop := context.WithCancel(ctx)
	engine, batch, release, err := s.useGPUs(remote, end, 0)
	f := &fallback{engine: engine, release: release, stop: stop, next: local}
	return f, batch, func() { stop(); f.release() }, err
}

// gpuPatience is how long a repair waits for a batch. A GPU worker may need minutes to measure its kernels.
const gpuPatience = 10 * time.Minute

// fallback is an engine that is stopped, and replaced by the next, once a call takes gpuPatience.
type fallback struct {
	engine        post.Engine
	stop, release func()
	next          func(cause error) (post.Engine, uint64, func())
}

// Labels implements post.Engine.
func (f *fallback) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	if f.next != nil {
		limit := time.AfterFunc(gpuPatience, f.stop)
		if found, err := f.engine.Labels(job, out); limit.Stop() {
			return found, err
		}
		f.release()
		f.engine, _, f.release = f.next(context.DeadlineExceeded)
		f.next = nil
	}
	return f.engine.Labels(job, out)
}

// engine returns the engine of this machine, its batch size, and a function to call at the end.
func (s *Service) engine(ctx context.Context) (engine post.Engine, batch uint64, release func()) {
	if s.deps.Engine != nil {
		return s.deps.Engine(), s.cfg.Batch, func() {}
	}
	if len(s.cfg.Providers) > 0 {
		pool, err := s.openDevices()
		if err == nil {
			s.deps.Log.Info("PoST providers opened", "providers", s.cfg.Providers)
			return pool.Until(ctx.Done()), pool.BatchSize(s.params.Scrypt.N), pool.Close
		}
		s.deps.Log.Warn("PoST provider not available; using the CPU", "err", err)
	}
	return cpu.NewNice(s.cfg.Threads, s.nice(cpu.InitializingNice)), s.cfg.Batch, func() {}
}

func (s *Service) openDevices() (_ *provider.Pool, err error) {
	s.devices.mu.Lock()
	defer s.devices.mu.Unlock()
	if s.devices.pool == nil {
		s.devices.pool, err = provider.Open(provider.Options{
			IDs: s.cfg.Providers, Threads: s.cfg.Threads, Nice: s.nice(cpu.InitializingNice),
			Failed: func(err error, retry time.Duration) {
				s.deps.Log.Error("PoST provider failed; others compute its labels", "err", err, "retry", retry)
			},
		})
	}
	return s.devices.pool, err
}
