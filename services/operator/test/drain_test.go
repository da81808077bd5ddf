//go:build kubernetes

package test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// A set fills a disk. An eviction waits for its proofs, but not beyond the gap, even without the operator.
func TestDrain(t *testing.T) {
	needs.Root(t)
	w := newWorld(t)
	w.start("kube-controller-manager", "--kubeconfig", w.kubeconfig, "--leader-elect=false", "--secure-port=0",
		"--controllers=disruption,job,ttl-after-finished,garbagecollector")
	w.startNetwork()
	pool := w.addServer()
	set := newSet("farm", 2)
	set.Spec.Fill = true
	w.create(set)
	w.awaitReason(set, "NoFreeSpace")
	turnOff := client.RawPatch(client.Merge.Type(), []byte(`{"spec": {"fill": null}}`))
	require.ErrorContains(t, w.Patch(t.Context(), set, turnOff), "fill cannot be turned off")
	w.mount("d1")
	w.await(set, func() bool { return set.Status.Initialized == 2 })

	pod := &corev1.Pod{ObjectMeta: inWorkers(api.StoragePod("rack"))}
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: pod.ObjectMeta}
	evict := func() error {
		return w.SubResource("eviction").Create(t.Context(), pod, new(policyv1.Eviction), client.DryRunAll)
	}
	awaitGap := func() time.Time {
		w.await(pool, func() bool { return pool.Status.Proving == 0 })
		w.await(pool, func() bool { return pool.Status.Proving == 1 })
		w.await(budget, func() bool { return budget.Status.CurrentHealthy == 1 })
		return pool.Status.Servers[0].ProofsDueUntil.Time
	}
	closes := awaitGap()
	require.ErrorContains(t, evict(), "disruption budget")
	w.awaitGone(budget)
	require.Positive(t, time.Until(closes), "the proofs are done before the gap closes")
	require.NoError(t, evict())

	closes = awaitGap()
	w.leader.stop()
	require.ErrorContains(t, evict(), "disruption budget")
	w.awaitGone(budget)
	require.WithinRange(t, time.Now(), closes, closes.Add(20*time.Second))
	require.NoError(t, evict())
}
