package postworker

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// setEngine sets what computes the labels of a task, and its batch size. The caller must call release at the end.
func (s *Service) setEngine(ctx context.Context, j *job, o *postdata.Options, rank uint64) (release func(), err error) {
	if len(s.cfg.Providers) > 0 && !j.task.WithoutEngine {
		o.Engine, o.BatchSize, release, err = s.awaitDevices(ctx)
		return release, err
	}
	if gpus := s.gpus.current(); gpus != nil {
		labels, _ := post.NumLabels(o.NumUnits, o.Params.LabelsPerUnit) // the session refuses an overflow
		o.Engine, o.BatchSize, release, err = s.useGPUs(ctx, gpus, labels, rank)
		return release, err
	}
	o.Engine, o.BatchSize, release = s.engine(ctx)
	return release, nil
}

// awaitRepairEngine is repairEngine for one file at a time, since all disks may be repaired at once.
func (s *Service) awaitRepairEngine(ctx context.Context, end uint64) (post.Engine, uint64, func(), error) {
	if err := s.repairSlot.Acquire(ctx, 1); err != nil {
		return nil, 0, nil, err
	}
	freeSlot := sync.OnceFunc(func() { s.repairSlot.Release(1) })
	context.AfterFunc(ctx, freeSlot) // a repair that fails or hangs releases nothing
	engine, batch, release, err := s.repairEngine(ctx, end)
	return engine, batch, func() {
		release()
		freeSlot()
	}, err
}

// repairEngine returns the engine for a damaged file, its batch size, and a function that releases it. It prefers GPU
// workers, but does not wait for them: a farm switches them off once its disks are full.
func (s *Service) repairEngine(ctx context.Context, end uint64) (post.Engine, uint64, func(), error) {
	gpus := s.gpus.current()
	if gpus == nil {
		engine, batch, release := s.engine(ctx)
		return engine, batch, release, nil
	}
	useThisMachine := func(cause error) (post.Engine, uint64, func()) {
		s.deps.Log.Warn("GPU workers not available; repairing a file on this machine", "err", cause)
		return s.engine(ctx)
	}
	if err := gpus.Probe(ctx); err != nil {
		engine, batch, release := useThisMachine(err)
		return engine, batch, release, nil
	}
	const beforeAllNewData = 0 // the rank among the clients of the GPU workers
	gpuCtx, stopGPUs := context.WithCancel(ctx)
	engine, batch, release, err := s.useGPUs(gpuCtx, gpus, end, beforeAllNewData)
	withFallback := &fallback{engine: engine, release: release, stop: stopGPUs, next: useThisMachine}
	releaseCurrent := func() {
		stopGPUs()
		withFallback.release()
	}
	return withFallback, batch, releaseCurrent, err
}

// gpuBatchTimeout is how long a repair waits for a batch. A GPU worker may need minutes to measure its kernels.
const gpuBatchTimeout = 10 * time.Minute

// fallback is an engine that is stopped, and replaced by the next, once a call takes gpuBatchTimeout.
type fallback struct {
	engine        post.Engine
	stop, release func()
	next          func(cause error) (post.Engine, uint64, func())
}

// Labels implements post.Engine.
func (f *fallback) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	if f.next != nil {
		limit := time.AfterFunc(gpuBatchTimeout, f.stop)
		found, err := f.engine.Labels(job, out)
		if inTime := limit.Stop(); inTime {
			return found, err
		}
		f.release()
		f.engine, _, f.release = f.next(context.DeadlineExceeded)
		f.next = nil
	}
	return f.engine.Labels(job, out)
}

// engine returns the engine of this machine, its batch size, and a function to call at the end. The cores replace
// devices that are missing or fail, which is good enough for a repair, or for the gaps of a copy.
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
