package workers

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func claimOf(disk string, phase corev1.PersistentVolumeClaimPhase) *corev1.PersistentVolumeClaim {
	c := &corev1.PersistentVolumeClaim{ObjectMeta: named(disk + "-data")}
	c.Status.Phase, c.Finalizers = phase, []string{"kubernetes.io/pvc-protection"}
	return c
}

// newRack returns a storage worker with the disks a and b, which the node reports.
func newRack(t *testing.T, claims ...client.Object) (*world, *api.StorageWorker) {
	s := &api.StorageWorker{ObjectMeta: named("rack"), Spec: api.StorageWorkerSpec{
		Release: "node", Disks: []api.Disk{{Name: "a", Claim: "a-data", ReadOnly: true}, {Name: "b", Claim: "b-data"}},
	}}
	w := newWorld(t, storageWorkers, s, claims...)
	w.snapshot.Work.Disks = []*pb.Disk{
		{StorageWorker: "rack", Name: "a", Size: 16 << 40, Identities: 15, ReadOnly: true},
		{StorageWorker: "rack", Name: "b", Size: 16 << 40, Identities: 1, FreeForData: 15<<40 + 1},
		{StorageWorker: "other", Name: "a", Error: "dead"},
	}
	return w, s
}

func runningRack(t *testing.T) (*world, *api.StorageWorker) {
	w, s := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimBound))
	w.run("Starting", roleStorage)
	w.start(roleStorage)
	w.run(api.Ready, roleStorage)
	return w, s
}

func (w *world) expectDisks(names ...string) {
	w.t.Helper()
	args := []string{"--name=rack"}
	for _, name := range names {
		args = append(args, "--disk="+name+"=/disks/"+name)
	}
	require.Equal(w.t, args, w.pods(roleStorage)[0].Spec.Containers[0].Args)
}

func TestStorageWorker_ShowsItsDisks(t *testing.T) {
	w, s := runningRack(t)
	w.expectDisks("a", "b")
	require.True(t, w.pods(roleStorage)[0].Spec.Containers[0].VolumeMounts[0].ReadOnly)
	require.Equal(t, []any{"2/2", int32(16), "32Ti", "15Ti"},
		[]any{s.Status.Available, s.Status.Identities, s.Status.Size.String(), s.Status.FreeForData.String()})

	w.snapshot.Work.Disks[1].Error = "the disk cannot be read"
	w.run("DiskUnavailable", roleStorage)
	require.Equal(t, "1/2", s.Status.Available)
	require.Equal(t, "the disk cannot be read", s.Status.Disks[1].Problem)

	s.Spec.Disks = s.Spec.Disks[:1]
	w.update(s)
	w.run("Starting", roleStorage)
	w.start(roleStorage)
	w.run(api.Ready, roleStorage)
	w.snapshot.Identities = map[string]node.Identity{"": {StorageWorker: "rack", Disk: "b"}}
	w.run("DiskUnavailable", roleStorage)
}

func TestStorageWorker_IgnoresAnEarlierDiskThatNoIdentityNeeds(t *testing.T) {
	w, s := runningRack(t)
	earlier := &pb.Disk{StorageWorker: "rack", Name: "a", Error: "another disk is mounted in its place", UnusedBytes: 1}
	w.snapshot.Work.Disks = append(w.snapshot.Work.Disks, earlier)
	w.run(api.Ready, roleStorage)
	require.Equal(t, "2/2", s.Status.Available)
	require.Zero(t, s.Status.Disks[0].UnusedBytes)

	earlier.Identities = 1
	w.run("DiskUnavailable", roleStorage)
}

func TestStorageWorker_LeavesOutMissingClaims(t *testing.T) {
	w, s := newRack(t)
	w.run("VolumeLost")
	w.snapshot.Err = errors.New("no gateway")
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

func TestStorageWorker_LeavesOutADiskUntilItMounts(t *testing.T) {
	w, s := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimBound))
	w.run("Starting", roleStorage)
	w.report(w.pods(roleStorage)[0], corev1.PodPending, corev1.PodReadyToStartContainers, false)
	w.run("Starting", roleStorage)
	w.now = w.now.Add(startTimeout + time.Second)
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	pass := func(claim string) {
		trials := w.pods(roleMount)
		w.report(trials[slices.IndexFunc(trials, func(p corev1.Pod) bool {
			return p.Spec.Volumes[0].PersistentVolumeClaim.ClaimName == claim
		})], corev1.PodSucceeded, corev1.PodReady, false)
	}
	pass("b-data")
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	w.expectDisks("a", "b")

	w.now = w.now.Add(trialTime + time.Second)
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	w.expectDisks("b")
	w.start(roleStorage)
	w.now = w.now.Add(24 * time.Hour)
	w.run("MountFailed", roleStorage, roleMount)
	require.Equal(t, "1/2", s.Status.Available)

	pass("a-data")
	w.run("Starting", roleStorage)
	w.expectDisks("a", "b")
}

func TestStorageWorker_LeavesOutAClaimThatGetsNoVolume(t *testing.T) {
	w, _ := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimPending))
	w.run("Starting", roleStorage)
	for _, wait := range []time.Duration{startTimeout, trialTime} {
		w.now = w.now.Add(wait + time.Second)
		w.run("MountFailed", roleStorage, roleMount)
	}
	w.expectDisks("a")
}

func withoutNATS() *pb.Status {
	return &pb.Status{Services: []*pb.Service{{Name: "NATS", UnavailableSince: timestamppb.Now()}}}
}

func TestStorageWorker_UpgradeWaitsForProofs(t *testing.T) {
	w, s := runningRack(t)
	w.snapshot.Identities = map[string]node.Identity{
		"": {StorageWorker: "rack", Disk: "a", Task: node.PostProve},
	}
	require.NoError(t, w.Create(t.Context(), &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "node", GPU: new(api.GPUWorkers)},
	}))
	w.run(api.Ready, roleStorage)
	proving := w.snapshot.Identities
	w.snapshot.Identities, w.snapshot.Status = nil, withoutNATS()
	w.report(w.pods(roleStorage)[0], corev1.PodRunning, corev1.PodReady, false)
	w.run("NodeUnavailable", roleStorage)
	require.NotContains(t, w.pods(roleStorage)[0].Spec.Containers[0].Args, "--gpu-workers=prefix-gpu-workers")
	w.snapshot.Status = nil
	w.run("Starting", roleStorage)
	require.Contains(t, w.pods(roleStorage)[0].Spec.Containers[0].Args, "--gpu-workers=prefix-gpu-workers")

	w.start(roleStorage)
	w.snapshot.Identities, s.Spec.User = proving, new(int64(0))
	w.update(s)
	w.run("Starting", roleStorage) // a change of the spec does not wait
	spec := w.pods(roleStorage)[0].Spec
	require.Equal(t, &corev1.PodSecurityContext{RunAsUser: new(int64(0)), RunAsNonRoot: new(false)},
		spec.SecurityContext)
	require.Len(t, spec.Containers[0].SecurityContext.Capabilities.Add, 1)
}
