package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

var (
	resources = prometheus.NewDesc("smeshery_operator_resources",
		"Identities and pools, by the reason of their Ready condition.", []string{"kind", "reason"}, nil)
	gpuWorkers = prometheus.NewDesc("smeshery_operator_gpu_workers",
		"GPU workers that are ready, or pending without a Kubernetes node.", []string{"state"}, nil)
)

// Metrics counts the resources of the release at each scrape.
type Metrics struct{ *Client }

// Start implements manager.Runnable, so that only the leader has the metrics.
func (m Metrics) Start(context.Context) error { return metrics.Registry.Register(m) }

// Describe implements prometheus.Collector.
func (Metrics) Describe(out chan<- *prometheus.Desc) {
	out <- resources
	out <- gpuWorkers
}

// Collect implements prometheus.Collector.
func (m Metrics) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	var identities api.IdentityList
	var pools api.WorkerPoolList
	var storage api.StoragePoolList
	err := errors.Join(m.List(ctx, &identities, client.UnsafeDisableDeepCopy), m.List(ctx, &pools),
		m.List(ctx, &storage))
	if err != nil {
		out <- prometheus.NewInvalidMetric(resources, err)
		return
	}
	counts := map[[2]string]float64{{"Identity", api.Ready}: 0} // a leader always has a series
	count := func(kind string, release api.Release, conditions []metav1.Condition) {
		if c := meta.FindStatusCondition(conditions, api.Ready); c != nil && release == m.Release {
			counts[[2]string{kind, c.Reason}]++
		}
	}
	for n := range identities.Items {
		count("Identity", identities.Items[n].Spec.Release, identities.Items[n].Status.Conditions)
	}
	for n := range pools.Items {
		count("WorkerPool", pools.Items[n].Spec.Release, pools.Items[n].Status.Conditions)
	}
	for n := range storage.Items {
		count("StoragePool", storage.Items[n].Spec.Release, storage.Items[n].Status.Conditions)
	}
	for labels, n := range counts {
		out <- prometheus.MustNewConstMetric(resources, prometheus.GaugeValue, n, labels[:]...)
	}
	m.collectGPUWorkers(out, pools.Items)
}

func (m Metrics) collectGPUWorkers(out chan<- prometheus.Metric, pools []api.WorkerPool) {
	var ready, pending int32
	for n := range pools {
		if pool := &pools[n]; pool.Spec.Release == m.Release {
			ready += pool.Status.GPUWorkers
			pending += pool.Status.PendingGPUWorkers
		}
	}
	out <- prometheus.MustNewConstMetric(gpuWorkers, prometheus.GaugeValue, float64(ready), "ready")
	out <- prometheus.MustNewConstMetric(gpuWorkers, prometheus.GaugeValue, float64(pending), "pending")
}
