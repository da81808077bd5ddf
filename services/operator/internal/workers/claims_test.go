package workers

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

func claimOf(disk string, phase corev1.PersistentVolumeClaimPhase) *corev1.PersistentVolumeClaim {
	c := &corev1.PersistentVolumeClaim{ObjectMeta: inWorkers(disk)}
	c.Status.Phase, c.Finalizers = phase, []string{"kubernetes.io/pvc-protection"}
	return c
}

// newRack returns a storage worker with the disks a and b, which the node reports.
func newRack(t *testing.T, claims ...client.Object) (*world, *api.StoragePool) {
	s := &api.StoragePool{ObjectMeta: named("rack"), Spec: api.StoragePoolSpec{
		Release: "node", Claims: []api.Claim{{Name: "a", ReadOnly: true}, {Name: "b"}},
	}}
	w := newWorld(t, storagePools, s, claims...)
	w.snapshot.Work.Disks = []*pb.Disk{
		{StorageWorker: "rack", Name: "a", Size: 16 << 40, Identities: 15, ReadOnly: true},
		{StorageWorker: "rack", Name: "b", Size: 16 << 40, Identities: 1, FreeForData: 15<<40 + 1},
		{StorageWorker: "other", Name: "a", Error: "dead"},
	}
	return w, s
}

func (w *world) expectDisks(names ...string) {
	w.t.Helper()
	require.Equal(w.t, names, claimsOf(&w.pods(roleStorage)[0]))
}

func TestClaims_LeavesOutMissingClaims(t *testing.T) {
	w, s := newRack(t)
	w.run("VolumeLost")
	b := claimOf("b", corev1.ClaimPending)
	require.NoError(t, w.Create(t.Context(), b))
	w.run("VolumeLost", roleStorage)
	w.expectDisks("b")

	w.start(roleStorage)
	require.NoError(t, w.Delete(t.Context(), b))
	s.Spec.User = new(int64(1000))
	w.update(s)
	w.run("VolumeLost", roleStorage)
	require.True(t, ready(&w.pods(roleStorage)[0]), "its end would delete the volume")
}

func TestClaims_LeavesOutADiskUntilItMounts(t *testing.T) {
	w, _ := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimBound))
	w.run("Starting", roleStorage)
	w.report(w.pods(roleStorage)[0], corev1.PodPending, corev1.PodReadyToStartContainers, false)
	w.run("Starting", roleStorage)
	w.now = w.now.Add(startTimeout + time.Second)
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	pass := func(claim string) {
		trials := w.pods(roleMount)
		w.report(trials[slices.IndexFunc(trials, func(p corev1.Pod) bool {
			return claimsOf(&p)[0] == claim
		})], corev1.PodSucceeded, corev1.PodReady, false)
	}
	pass("b")
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	w.expectDisks("a", "b")

	w.now = w.now.Add(trialTime + time.Second)
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	w.expectDisks("b")
	w.start(roleStorage)
	w.now = w.now.Add(24 * time.Hour)
	w.run("MountFailed", roleStorage, roleMount)

	pass("a")
	w.run("Starting", roleStorage)
	w.expectDisks("a", "b")
}

func TestClaims_LeavesOutAClaimThatGetsNoVolume(t *testing.T) {
	w, _ := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimPending))
	w.run("Starting", roleStorage)
	for _, wait := range []time.Duration{startTimeout, trialTime} {
		w.now = w.now.Add(wait + time.Second)
		w.run("MountFailed", roleStorage, roleMount)
	}
	w.expectDisks("a")
}
