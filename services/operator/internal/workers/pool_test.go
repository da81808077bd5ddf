package workers

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestPool_GPUWorkersFollowTheWork(t *testing.T) {
	pool := &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "node", GPU: &api.GPUWorkers{MaxWorkers: 256}},
	}
	pool.Spec.GPU.Resources = &corev1.ResourceRequirements{
		Limits: corev1.ResourceList{"example.com/gpu": resource.MustParse("1")},
	}
	var servers []client.Object
	for _, name := range "abcdefgh" {
		servers = append(servers, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: string(name)},
			Status:     corev1.NodeStatus{Allocatable: corev1.ResourceList{"example.com/gpu": resource.MustParse("8")}},
		})
	}
	w := newWorld(t, pools, pool, servers...)
	expect := func(reason string, labels uint64, workers int) {
		t.Helper()
		w.snapshot.Work.LabelsToInitialize = labels
		w.run(reason, slices.Repeat([]string{roleGPU}, workers)...)
	}
	w.run("Probing", slices.Repeat([]string{roleProbe}, 8)...)
	for _, probe := range w.pods(roleProbe) {
		probe.Status.Phase, probe.Status.Message = corev1.PodSucceeded, `[{"gpu": true, "memory": 1073741824}]`
		require.NoError(t, w.Status().Update(t.Context(), &probe))
	}
	expect(api.Ready, 0, 0)
	expect(api.Ready, 1, 1)

	w.report(w.pods(roleGPU)[0], corev1.PodRunning, corev1.PodReady, false)
	expect(api.Ready, 1, 1)
	require.EqualValues(t, 1, pool.Status.GPUWorkers, "it works before it is ready")
	w.now = w.now.Add(startTimeout + time.Second)
	expect("WorkerFailed", 1, 2)
	w.start(roleGPU)
	expect(api.Ready, 3*labelsPerWorker, 3)
	expect(api.Ready, 1<<36, 8)
	require.Equal(t, "1Ti", pool.Status.ToInitialize.String())
	expect(api.Ready, 1, 2) // those that run stay
	require.EqualValues(t, 2, pool.Status.GPUWorkers)

	pool.Spec.GPU.MaxWorkers = 1
	w.update(pool)
	expect(api.Ready, 1<<36, 1)
	w.snapshot.Err = errors.New("no gateway")
	expect("NodeUnavailable", 0, 1)
	w.snapshot.Err, w.snapshot.Status = nil, withoutNATS()
	expect("NodeUnavailable", 0, 1)
	w.snapshot.Status = nil
	expect(api.Ready, 0, 0)
}

func TestPool_OfAnotherReleaseKeepsItsLabels(t *testing.T) {
	pool := &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "other", GPU: new(api.GPUWorkers)},
	}
	m := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: "m", Labels: map[string]string{"pool.farm.opencl.smeshery.io/probed": "1"},
	}}
	w := newWorld(t, pools, pool, m)
	labels := func() map[string]string {
		_, err := (&pass{reconciler: w.reconciler, name: pool.Name, snapshot: &w.snapshot}).reconcile(t.Context())
		require.NoError(t, err)
		var now corev1.Node
		require.NoError(t, w.Get(t.Context(), client.ObjectKeyFromObject(m), &now))
		return now.Labels
	}
	require.Len(t, labels(), 1)
	require.NoError(t, w.Delete(t.Context(), pool))
	require.Empty(t, labels())
}

func TestPool_K2PowWorkersRunInTheGapOfEachSchedule(t *testing.T) {
	w := newWorld(t, pools, &api.WorkerPool{ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{
		Release: "node", K2Pow: &api.K2PowWorkers{Workers: 2, WarmUpSeconds: 600},
	}})
	epoch := w.now
	at := func(hours float64) time.Time { return epoch.Add(time.Duration(hours * float64(time.Hour))) }
	w.snapshot.Identities = map[string]node.Identity{
		"default": {GapOpens: at(228), GapCloses: at(240)},
		"late":    {GapOpens: at(264), GapCloses: at(288)},
		"dead":    {GapOpens: at(264), GapCloses: at(288), DataError: "no disk"},
	}
	for _, c := range []struct {
		hours   float64
		workers int
	}{{0, 0}, {227.8, 0}, {227.9, 2}, {239.9, 2}, {240, 0}, {263.9, 2}, {270, 2}} {
		w.now = at(c.hours)
		w.run(api.Ready, slices.Repeat([]string{roleK2Pow}, c.workers)...)
	}
	w.snapshot.Identities["late"] = node.Identity{} // it has its proof
	w.run(api.Ready)
}
