//go:build kubernetes

package test

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/pkg/address"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// The Kubernetes node with an OpenCL device has no volume, and the one with the disk has no device.
func TestEpoch(t *testing.T) {
	w := newWorld(t)
	w.startNetwork("--gpu-workers", w.gpuWorker)

	pool, rack, i := newPool(), newStoragePool("rack", "a"), newIdentity("one")
	pool.Spec.GPU, pool.Spec.K2Pow.WarmUpSeconds = new(api.GPUWorkers), 8
	i.Spec.Coinbase = address.Text("standalone", coinbase)
	w.create(pool)
	w.awaitReason(pool, api.Ready)
	for _, o := range []client.Object{kubernetesNode("rack", 64, 0), newClaim("rack-a"), rack, i} {
		w.create(o)
	}
	w.awaitReason(pool, "NoDevice")
	w.awaitReason(rack, api.Ready)
	storage := &corev1.Pod{ObjectMeta: inWorkers(api.StoragePod("rack"))}
	w.await(storage, func() bool { return storage.Spec.NodeName == "rack" })
	permanent := storage.UID
	w.await(i, func() bool { return i.Status.Phase == "initializing" && i.Status.Disk != "" })
	require.NotEqual(t, api.Complete, i.Status.Initialized, "it waits for a GPU worker")

	device := kubernetesNode("opencl", 1, 0)
	w.create(device)
	w.awaitReason(pool, api.Ready)
	w.await(i, func() bool { return i.Status.Phase == "waiting_for_poet" && i.Status.State == "waiting for PoET" })
	require.Equal(t, api.Complete, i.Status.Initialized)
	require.Equal(t, "rack:rack-a", i.Status.Disk)
	require.Eventually(t, func() bool { return len(w.gpuPods()) == 0 }, patience, tick)

	w.await(pool, func() bool { return pool.Status.NextGap != nil })
	k2pow := &corev1.Pod{ObjectMeta: inWorkers("pool-k2pow-0")}
	w.await(k2pow, func() bool { return k2pow.Spec.NodeName != "" })
	require.False(t, k2pow.CreationTimestamp.Time.Before(pool.Status.NextGap.Add(-8*time.Second)))
	w.awaitEvent(i.Name, "ATXPublished")
	require.Equal(t, 1, w.count("activation.atxs WHERE coinbase = $1 AND effective_units = 2", coinbase[:]))
	w.awaitGone(k2pow)

	// Missing data shows between the gaps.
	data := w.dir + "/rack-a/" + i.Status.ID
	require.NoError(t, os.Rename(data, w.dir+"/away"))
	w.awaitReason(i, "DataUnavailable")
	require.NoError(t, os.Rename(w.dir+"/away", data))
	w.awaitReason(i, api.Ready)
	w.await(storage, func() bool { return storage.UID == permanent })

	// So does a server that was drained, and stays cordoned.
	server := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "rack"}}
	w.patch(server, `{"spec": {"unschedulable": true}}`)
	w.remove(storage)
	w.awaitReason(i, "DataUnavailable")
	w.patch(server, `{"spec": {"unschedulable": false}}`)
	w.awaitReason(i, api.Ready)

	w.remove(pool)
	w.await(device, func() bool { return len(device.Labels) == 1 })
	w.remove(rack)
	w.awaitGone(storage)
}
