package postworker

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// devices is the pool that all tasks share: each of them would use all memory of a device.
type devices struct {
	mu   sync.Mutex
	pool *provider.Pool
}

// openDevices returns the pool of Config.Providers. Opening it takes no memory of the devices.
func (s *Service) openDevices() (_ *provider.Pool, err error) {
	s.devices.mu.Lock()
	defer s.devices.mu.Unlock()
	if s.devices.pool != nil {
		return s.devices.pool, nil
	}
	s.devices.pool, err = provider.Open(provider.Options{
		IDs: s.cfg.Providers, Threads: s.cfg.Threads, Nice: s.nice(cpu.InitializingNice),
		Failed: func(err error, retry time.Duration) {
			s.deps.Log.Error("PoST provider failed", "err", err, "retry", retry)
		},
	})
	s.setDevicesError(err)
	return s.devices.pool, err
}

func (s *Service) setDevicesError(err error) {
	health.Of(s.deps.Log).Set(err != nil, health.Finding{Code: health.GPUUnavailable, Err: err})
	if err != nil {
		s.metrics.providerUnavailable.Set(1)
	} else {
		s.metrics.providerUnavailable.Set(0)
	}
}

// checkDevices reports a missing device before any identity waits for it.
func (s *Service) checkDevices() {
	if len(s.cfg.Providers) == 0 {
		return
	}
	if _, err := s.openDevices(); err != nil {
		s.deps.Log.Error("PoST provider not available", "err", err)
	}
}

// awaitDevices returns an engine that computes all labels on the devices. It waits for them: the cores would need
// months.
func (s *Service) awaitDevices(ctx context.Context) (post.Engine, uint64, func(), error) {
	pool, err := s.openDevices()
	if err != nil {
		s.deps.Log.Error("PoST provider not available", "err", err)
	}
	for err != nil {
		if err := actor.Sleep(ctx, s.cfg.Retry); err != nil {
			return nil, 0, nil, err
		}
		pool, err = s.openDevices()
	}
	s.deps.Log.Info("PoST providers opened", "providers", s.cfg.Providers)
	engine := &patientEngine{
		engine: pool.OnDevicesUntil(ctx.Done()), setError: s.setDevicesError,
		pause: func() error { return actor.Sleep(ctx, time.Second) },
	}
	return engine, pool.BatchSize(s.params.Scrypt.N), pool.Close, nil
}

// patientEngine repeats a batch until a device has computed it.
type patientEngine struct {
	engine   post.Engine
	pause    func() error
	setError func(error)
}

// Labels implements post.Engine.
func (e *patientEngine) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	for {
		found, err := e.engine.Labels(job, out)
		if !errors.Is(err, provider.ErrAllFailed) {
			e.setError(nil)
			return found, err
		}
		e.setError(err)
		if err := e.pause(); err != nil {
			return post.NonceSearch{}, err
		}
	}
}
