package postworker

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/pkg/post"
)

// errGPUsChanged stops the initializations that began with other GPU workers, or with none. They resume at once.
var errGPUsChanged = errors.New("the node has changed the list of GPU workers")

// gpuWorkers are the GPU workers that the node has named last. The zero value has none.
type gpuWorkers struct {
	mu     sync.Mutex
	names  []string
	client *gpuworker.Client
}

// current returns their client; nil if there are none.
func (g *gpuWorkers) current() *gpuworker.Client {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.client
}

// replace keeps the client while the names are the same, because it remembers which GPU workers have lied.
func (g *gpuWorkers) replace(cfg gpuworker.ClientConfig) (changed bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if slices.Equal(g.names, cfg.Names) {
		return false, nil
	}
	var client *gpuworker.Client
	if len(cfg.Names) > 0 {
		if client, err = gpuworker.NewClient(cfg); err != nil {
			return false, err
		}
	}
	g.names = cfg.Names
	g.client = client
	return true, nil
}

// followGPUWorkers adopts the node's list of GPU workers. A worker with devices of its own uses only those devices.
func (s *Service) followGPUWorkers(names []string) {
	if len(s.cfg.Providers) > 0 {
		return
	}
	names = slices.Sorted(slices.Values(names)) // the replicas of a node may list them in different orders
	changed, err := s.gpus.replace(gpuworker.ClientConfig{Names: names, Certs: s.cfg.CertDir, Log: s.deps.Log})
	if err != nil {
		s.deps.Log.Warn("the node's list of GPU workers is invalid", "err", err)
	}
	if changed {
		s.deps.Log.Info("GPU workers changed", "count", len(names))
		s.running.stopMatching(func(j *job) bool { return j.task.Kind == contract.PostInit }, errGPUsChanged)
	}
}

// useGPUs has GPU workers compute all labels of a task. It waits for them: its own cores would need months.
func (s *Service) useGPUs(
	ctx context.Context, gpus *gpuworker.Client, end, rank uint64,
) (post.Engine, uint64, func(), error) {
	stream, err := gpus.Open(ctx, gpuworker.Data{N: s.params.Scrypt.N, End: end, Rank: rank})
	if err != nil {
		return nil, 0, nil, err
	}
	return stream, stream.BatchSize(), stream.Close, nil
}

var (
	gpusConnected = prometheus.NewDesc(prefix+"gpu_workers", "Connected GPU workers.", nil, nil)
	gpusWaiting   = prometheus.NewDesc(prefix+"gpu_waiting_seconds",
		"How long an initialization has been without a GPU worker.", nil, nil)
	gpusDropped = prometheus.NewDesc(prefix+"gpu_worker_dropped",
		"1 for each GPU worker that is out of use, by address and reason: unreachable, failed, stalled, wrong_labels.",
		[]string{"worker", "reason"}, nil)
)

// gpuMetrics has series only for the GPU workers that are dropped at present, since their addresses come and go.
type gpuMetrics struct{ gpus *gpuWorkers }

// Describe implements prometheus.Collector.
func (gpuMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- gpusConnected
	out <- gpusWaiting
	out <- gpusDropped
}

// Collect implements prometheus.Collector.
func (m gpuMetrics) Collect(out chan<- prometheus.Metric) {
	client := m.gpus.current()
	if client == nil {
		return
	}
	status := client.Status()
	out <- prometheus.MustNewConstMetric(gpusConnected, prometheus.GaugeValue, float64(status.Connected))
	out <- prometheus.MustNewConstMetric(gpusWaiting, prometheus.GaugeValue, status.Waiting.Seconds())
	for address, reason := range status.Dropped {
		out <- prometheus.MustNewConstMetric(gpusDropped, prometheus.GaugeValue, 1, address, string(reason))
	}
}

// maxGPUWait is longer than connecting to a GPU worker takes.
const maxGPUWait = 30 * time.Second

// findings returns the GPU workers that are out of use, and whether new data waits for one.
func (g *gpuWorkers) findings() (found []health.Finding) {
	client := g.current()
	if client == nil {
		return nil
	}
	status := client.Status()
	if status.Waiting > maxGPUWait {
		found = append(found, health.Finding{
			Code: health.GPUWorkerUnavailable, Subject: problems.WaitsForGPUWorker, Value: status.Waiting.Seconds(),
			Err: client.LastError(""),
		})
	}
	for address, reason := range status.Dropped {
		// The reason is in the error. As a part of the subject, each change of it would restart the delay.
		code, symptom := health.GPUWorkerUnavailable, " was dropped"
		if reason == gpuworker.Wrong {
			code, symptom = health.WorkerResultInvalid, " returned wrong labels"
		}
		subject := "GPU worker " + address + symptom
		found = append(found, health.Finding{Code: code, Subject: subject, Err: client.LastError(address)})
	}
	return found
}
