package workers

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

var (
	withDisks = map[string]string{"disks": "yes"}
	both      = []string{roleStorage, roleStorage}
)

// newFarm returns a pool whose servers a and b run, each with the disk d1.
func newFarm(t *testing.T) (*world, *api.StoragePool) {
	pool := &api.StoragePool{ObjectMeta: named("disks"), Spec: api.StoragePoolSpec{
		Release: "node", Directory: "/mnt/farm", Scheduling: api.Scheduling{NodeSelector: withDisks},
	}}
	w := newWorld(t, storagePools, pool, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "unselected"}})
	w.run("NoKubernetesNode")
	w.addServer("a")
	w.addServer("b")
	w.run("Starting", both...)
	require.Empty(t, w.inviter.invited, "a pod gets no token before it is scheduled")
	w.start(roleStorage)
	w.run(api.Ready, both...)
	return w, pool
}

func (w *world) addServer(name string) {
	kubeNode := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: withDisks}}
	require.NoError(w.t, w.Create(w.t.Context(), kubeNode))
	work := w.snapshot.Work
	work.StorageWorkers = append(work.StorageWorkers, &pb.StorageWorker{Name: name, Running: true})
	work.Disks = append(work.Disks,
		&pb.Disk{StorageWorker: name, Name: "d1", Size: 16 << 40, Identities: 15, FreeForData: 1<<40 + 1})
}

// setGap makes the proofs of server a due for twelve hours, after a delay.
func (w *world) setGap(delay time.Duration) {
	a := w.snapshot.Work.StorageWorkers[0]
	a.BusyFrom = timestamppb.New(w.now.Add(delay))
	a.BusyUntil = timestamppb.New(w.now.Add(delay + 12*time.Hour))
}

func (w *world) podOf(server string) *corev1.Pod {
	pod := new(corev1.Pod)
	require.NoError(w.t, w.Get(w.t.Context(), w.WorkerKey(api.StoragePod(server)), pod))
	return pod
}

func withoutNATS() *pb.Status {
	return &pb.Status{Services: []*pb.Service{{Name: "NATS", UnavailableSince: timestamppb.Now()}}}
}

func TestStoragePool_FollowsLabelsAndDisks(t *testing.T) {
	w, pool := newFarm(t)
	a := w.podOf("a")
	require.Equal(t, []string{"--disk-root=/mnt/farm"}, a.Spec.Containers[0].Args)
	require.Equal(t, corev1.MountPropagationHostToContainer, *a.Spec.Containers[0].VolumeMounts[0].MountPropagation)
	require.NotNil(t, metav1.GetControllerOf(a), "kubectl drain would need --force")
	s := &pool.Status
	require.Equal(t, []any{"2/2", "2/2", int32(30), "32Ti", "2Ti"},
		[]any{s.Workers, s.Disks, s.Identities, s.Size.String(), s.FreeForData.String()})

	earlier := &pb.Disk{StorageWorker: "b", Name: "d1", Error: "another disk is mounted in its place"}
	w.snapshot.Work.Disks = append(w.snapshot.Work.Disks, earlier)
	w.run(api.Ready, both...)
	earlier.Identities = 1
	w.run("DiskUnavailable", both...)
	require.Equal(t, "1 of 2 servers are not ready; b: d1: "+earlier.Error, s.Conditions[0].Message)

	var b corev1.Node
	require.NoError(t, w.Get(t.Context(), types.NamespacedName{Name: "b"}, &b))
	b.Labels = nil
	w.update(&b)
	w.run(api.Ready, roleStorage)
	require.Equal(t, a.UID, w.podOf("a").UID)
}

func TestStoragePool_LeavesTheServersOfAnotherPool(t *testing.T) {
	w, pool := newFarm(t)
	w.resource = &api.StoragePool{ObjectMeta: named("second"), Spec: pool.Spec}
	require.NoError(t, w.Create(t.Context(), w.resource))
	w.run("NameInUse", both...)
}

func TestStoragePool_StatusOfManyServersIsSmall(t *testing.T) {
	w, pool := newFarm(t)
	pass := &storagePass{pass: &pass{reconciler: w.reconciler, now: w.now, snapshot: &w.snapshot}, pool: *pool}
	dead := slices.Repeat([]*pb.Disk{{Error: strings.Repeat("x", 10_000), Identities: 16}}, 60)
	var servers []*server
	for n := range 100 {
		servers = append(servers, &server{storagePass: pass, worker: fmt.Sprint(n), pod: w.podOf("a"), disks: dead})
	}
	require.ErrorContains(t, pass.describe(t.Context(), servers), "100 of 100 servers")
	raw, err := json.Marshal(pass.pool.Status)
	require.NoError(t, err)
	require.Less(t, len(raw), 40_000)
}

func TestStoragePool_UpgradeWaitsForProofs(t *testing.T) {
	w, pool := newFarm(t)
	a := w.podOf("a").UID
	b := w.podOf("b").UID
	w.setGap(0)
	w.customize(roleStorage)
	pool.Spec.User = new(int64(1000))
	w.update(pool)
	w.snapshot.Err = errors.New("the node is upgraded too")
	w.run("NodeUnavailable", both...)
	require.Equal(t, b, w.podOf("b").UID)

	w.snapshot.Err = nil
	w.run("Starting", both...)
	require.Equal(t, a, w.podOf("a").UID)
	require.NotEqual(t, b, w.podOf("b").UID)

	w.setGap(14 * 24 * time.Hour)
	w.run("Starting", both...)
	require.NotEqual(t, a, w.podOf("a").UID)
}

func TestStoragePool_UpgradesABrokenWorkerAtOnce(t *testing.T) {
	w, _ := newFarm(t)
	broken := w.podOf("a")
	w.setGap(0)
	w.report(*broken, corev1.PodRunning, corev1.PodReady, false)
	w.snapshot.Work.StorageWorkers[0].Running = false
	w.now = w.now.Add(startTimeout + time.Second)
	w.customize(roleStorage)
	w.run("Starting", both...)
	require.NotEqual(t, broken.UID, w.podOf("a").UID)
}

func TestStoragePool_ReplacesARefusedWorkerAtOnce(t *testing.T) {
	w, _ := newFarm(t)
	old := w.podOf("a").UID
	w.setGap(0)
	for _, enrollment := range w.snapshot.Workers.Enrollments {
		enrollment.OtherProtocol = enrollment.Name == "a"
	}
	w.run(api.Ready, both...)
	require.Equal(t, old, w.podOf("a").UID, "the same image would be refused again")

	w.customize(roleStorage)
	w.run("Starting", both...)
	require.NotEqual(t, old, w.podOf("a").UID)
}
