//go:build kubernetes

package test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const selfTestLabel = "pool.farm.opencl.smeshery.io/self-test"

// New data waits while no Kubernetes node has a usable GPU, and the node says why. At last such a node joins.
func TestGPUWorkers(t *testing.T) {
	w := newWorld(t)
	// At this cost a device is not tuned. TestEpoch has the cost of mainnet.
	w.parameters = `"smeshing": {"smeshing-opts": {"smeshing-opts-scrypt": {"n": 2}}},`
	w.startNetwork("--gpu-workers", w.gpuWorker)
	pool, i := newPool(), newIdentity("one")
	pool.Spec.K2Pow, pool.Spec.GPU = nil, &api.GPUWorkers{MinMemory: resource.MustParse("1Pi")}
	pool.Spec.GPU.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{gpu: resource.MustParse("1")}}
	w.create(pool)
	w.awaitReason(pool, api.Ready)
	require.Empty(t, w.gpuPods(), "there is no work")

	t.Log("no Kubernetes node has a GPU")
	for _, o := range []client.Object{
		kubernetesNode("rack", 64, 0), newClaim("rack-a"), newStoragePool("rack", "a"), i,
	} {
		w.create(o)
	}
	w.awaitStatus("1 Insufficient " + gpu)
	t.Log(w.awaitReason(pool, "NoKubernetesNode"))
	w.awaitMetric(w.metrics, `smeshery_operator_gpu_workers{state="pending"} 1`)

	t.Log("a Kubernetes node has no driver, and another has too little memory")
	driverless, small := kubernetesNode("driverless", 1, 1), kubernetesNode("opencl-1", 1, 1)
	w.create(driverless)
	w.awaitStatus("on driverless: smeshery run gpu-worker: no OpenCL device")
	w.create(small)
	w.awaitStatus("expected at least 1.0 PiB")
	t.Log(w.awaitReason(pool, "NoDevice"))
	require.EqualValues(t, 2, pool.Status.FailedKubernetesNodes)

	t.Log("a Kubernetes node joins for the pending pod")
	w.remove(small)
	w.patch(pool, `{"spec": {"gpu": {"minMemory": "1Mi"}}}`)
	w.awaitReason(pool, "NoDevice")
	w.await(pool, func() bool { return strings.HasPrefix(pool.Status.LastGPUFailure, "driverless") })
	var pending corev1.Pod
	require.Eventually(t, func() bool {
		pods := w.gpuPods()
		if len(pods) == 1 {
			pending = pods[0]
		}
		return len(pods) == 1 && pending.Spec.NodeName == ""
	}, patience, tick)
	joined, uid := kubernetesNode("opencl-2", 1, 1), pending.UID
	w.create(joined)
	w.await(&pending, func() bool { return pending.UID == uid && pending.Spec.NodeName == joined.Name })
	w.await(joined, func() bool { return joined.Labels[selfTestLabel] == "passed" })
	w.await(i, func() bool { return i.Status.Initialized == api.Complete })

	t.Log("the work is done")
	w.awaitGone(&pending)
	w.awaitReason(pool, api.Ready)
	require.Empty(t, w.gpuPods())
	require.EqualValues(t, 1, pool.Status.KubernetesNodes)
	w.remove(pool)
	for _, kubeNode := range []*corev1.Node{driverless, joined} {
		w.await(kubeNode, func() bool { return len(kubeNode.Labels) == 1 })
	}
}

func (w *world) gpuPods() []corev1.Pod {
	var pods corev1.PodList
	assert.NoError(w.t, w.List(w.t.Context(), &pods, client.MatchingLabels{api.LabelRole: "gpu"}))
	return pods.Items
}

// awaitStatus waits until `smeshery status` prints a text, wherever it breaks the lines.
func (w *world) awaitStatus(text string) {
	w.t.Helper()
	require.EventuallyWithT(w.t, func(c *assert.CollectT) {
		// It fails for a problem.
		out, _ := exec.Command(bin+"smeshery", "status", "--data-dir", w.dir+"/gateway").CombinedOutput()
		require.Contains(c, strings.Join(strings.Fields(string(out)), " "), text)
	}, patience, 5*tick)
}

// testDeviceClaims checks that no kind of worker accepts the claims of Dynamic Resource Allocation.
func testDeviceClaims(t *testing.T, w *world, _ client.Client) {
	with := api.Scheduling{Resources: &corev1.ResourceRequirements{Claims: []corev1.ResourceClaim{{Name: "gpu"}}}}
	gpus, k2pow, storage := newPool(), newPool(), newStoragePool("rack", "a")
	gpus.Spec.GPU = &api.GPUWorkers{Scheduling: with}
	k2pow.Spec.K2Pow.Scheduling = with
	storage.Spec.Scheduling = with
	for field, o := range map[string]client.Object{"spec.gpu": gpus, "spec.k2pow": k2pow, "spec": storage} {
		err := w.Create(t.Context(), o, client.DryRunAll)
		require.ErrorContains(t, err, field+".resources")
		require.ErrorContains(t, err, "claims are not supported")
	}
}
