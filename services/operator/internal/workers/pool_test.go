package workers

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestPool_OfAnotherReleaseKeepsItsLabels(t *testing.T) {
	pool := &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "other", GPU: new(api.GPUWorkers)},
	}
	m := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: "m", Labels: map[string]string{ownLabels + labelResult: passed},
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
