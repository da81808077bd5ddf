package postworker

import (
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/pkg/post"
)

// newGPUs returns the client of the GPU workers; nil if the worker has none, or initializes no data. It registers their
// metrics in any case.
func newGPUs(cfg *Config, deps *Deps) (client *gpuworker.Client, err error) {
	if len(cfg.GPUWorkers) > 0 && slices.Contains(cfg.Kinds, contract.PostInit) {
		client, err = gpuworker.NewClient(gpuworker.ClientConfig{
			Names: cfg.GPUWorkers, Certs: cfg.GPUCerts, Log: deps.Log,
		})
	}
	if err != nil {
		return nil, fmt.Errorf("post-worker: GPU workers: %w", err)
	}
	metric.Register(deps.Registry, gpuMetrics{client})
	return client, nil
}

// useGPUs has GPU workers compute all labels of a task. It waits for them: its own cores would need months.
func (s *Service) useGPUs(ctx context.Context, end, rank uint64) (post.Engine, uint64, func(), error) {
	stream, err := s.gpus.Open(ctx, gpuworker.Data{N: s.params.Scrypt.N, End: end, Rank: rank})
	if err != nil {
		return nil, 0, nil, err
	}
	return stream, stream.BatchSize(), stream.Close, nil
}

var (
	gpusConnected = prometheus.NewDesc(prefix+"gpu_workers", "GPU workers that are connected.", nil, nil)
	gpusWaiting   = prometheus.NewDesc(prefix+"gpu_waiting_seconds",
		"Time for which an initialization has had no GPU worker.", nil, nil)
	gpusDropped = prometheus.NewDesc(prefix+"gpu_worker_dropped",
		"1 for each GPU worker that is not used, by address and reason: unreachable, failed, stalled, wrong_labels.",
		[]string{"worker", "reason"}, nil)
)

// gpuMetrics has series only for the GPU workers that are dropped at present, since their addresses come and go.
type gpuMetrics struct{ client *gpuworker.Client }

// Describe implements prometheus.Collector.
func (gpuMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- gpusConnected
	out <- gpusWaiting
	out <- gpusDropped
}

// Collect implements prometheus.Collector.
func (m gpuMetrics) Collect(out chan<- prometheus.Metric) {
	if m.client == nil {
		return
	}
	status := m.client.Status()
	out <- prometheus.MustNewConstMetric(gpusConnected, prometheus.GaugeValue, float64(status.Connected))
	out <- prometheus.MustNewConstMetric(gpusWaiting, prometheus.GaugeValue, status.Waiting.Seconds())
	for address, reason := range status.Dropped {
		out <- prometheus.MustNewConstMetric(gpusDropped, prometheus.GaugeValue, 1, address, string(reason))
	}
}
