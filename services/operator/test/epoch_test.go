//go:build kubernetes

package test

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/pkg/address"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// An identity is initialized on the Kubernetes node with an OpenCL device, and proved there in the gap.
func TestEpoch(t *testing.T) {
	w := newWorld(t)
	w.startNetwork()

	pool, i := newPool(), newIdentity("one")
	pool.Spec.OpenCL, pool.Spec.WarmUpSeconds, i.Spec.Coinbase = new(api.OpenCL), 8,
		address.Text("standalone", coinbase)
	w.create(pool)
	w.create(i)
	w.awaitReason(pool, "NoKubernetesNode")
	w.create(kubernetesNode("cpu", 64, 0))
	w.awaitReason(pool, "NoDevice")
	w.awaitReason(i, "WaitingForKubernetesNode")
	device := kubernetesNode("opencl", 1, 0)
	w.create(device)
	w.awaitReason(pool, api.Ready)
	w.await(device, func() bool { return device.Labels["pool.farm.opencl.smeshery.io/vendor"] != "" })

	worker := &corev1.Pod{ObjectMeta: named(i.Worker())}
	w.await(i, func() bool { return i.Status.Phase == "Registered" })
	require.Equal(t, api.Complete, i.Status.Initialized)
	w.awaitGone(worker)

	// An initialization that never ends occupies the only core, and must give way.
	w.await(pool, func() bool { return pool.Status.NextGap != nil })
	w.file("two-data", nil) // in place of its directory
	two := newIdentity("two")
	w.create(two)
	w.awaitEvent(two.Worker(), "Preempted")
	w.remove(two)
	w.await(worker, func() bool { return worker.Spec.NodeName == device.Name })
	require.WithinRange(t, worker.CreationTimestamp.Time, pool.Status.NextGap.Add(-8*time.Second),
		pool.Status.NextGap.Add(-time.Second))
	w.awaitEvent(i.Name, "ATXPublished")
	require.Equal(t, 1, w.count("activation.atxs WHERE coinbase = $1 AND effective_units = 2", coinbase[:]))
	w.awaitGone(worker)

	// The next worker finds an empty volume, and stays until the data is back.
	data := w.dir + "/" + i.Claim() + "/post"
	require.NoError(t, os.Rename(data, data+".away"))
	w.awaitReason(i, "DataUnavailable")
	require.NoError(t, os.Rename(data+".away", data))
	w.awaitRows(2, "activation.atxs WHERE coinbase = $1", coinbase[:])
	w.awaitReason(i, api.Ready)

	w.remove(pool)
	w.await(device, func() bool { return len(device.Labels) == 1 })
}
