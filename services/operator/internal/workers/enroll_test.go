package workers

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// inviter is a node whose tokens have the name, the role and a serial number.
type inviter struct {
	pb.ActionServiceClient
	mu      sync.Mutex
	invited []*pb.Enrollment
}

func (n *inviter) InviteWorker(_ context.Context, r *pb.InviteWorkerRequest, _ ...grpc.CallOption) (*pb.Change, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.invited = append(n.invited, &pb.Enrollment{Name: r.Name, Role: r.Role})
	return &pb.Change{Token: fmt.Sprintf("%s %s %d", r.Name, r.Role, len(n.invited))}, nil
}

func (w *world) tokenOf(pod *corev1.Pod) string {
	var secret corev1.Secret
	require.NoError(w.t, w.Get(w.t.Context(), w.WorkerKey(tokenVolume(pod).SecretName), &secret))
	require.Equal(w.t, pod.UID, secret.OwnerReferences[0].UID)
	return string(secret.Data[tokenName])
}

func TestEnroll_GivesEachPodOneToken(t *testing.T) {
	w, _ := newFarm(t)
	w.now = w.now.Add(90 * 24 * time.Hour)
	require.NoError(t, w.Delete(t.Context(), w.podOf("a")))
	w.run("Starting", both...)
	w.report(*w.podOf("a"), corev1.PodPending, corev1.PodReady, false)
	w.run("Starting", both...)
	require.Equal(t, "a WORKER_ROLE_STORAGE 3", w.tokenOf(w.podOf("a")))
	require.Len(t, w.inviter.invited, 3)
}

func TestEnroll_RenewsTokensWithABackoff(t *testing.T) {
	w, _ := newFarm(t)
	w.report(*w.podOf("a"), corev1.PodRunning, corev1.PodReady, false)
	for range 8 {
		w.now = w.now.Add(5 * time.Minute)
		w.run("WorkerFailed", both...)
	}
	require.Equal(t, "a WORKER_ROLE_STORAGE 5", w.tokenOf(w.podOf("a")), "after 5, 15 and 35 minutes")
}

func TestEnroll_InvitesAgainAfterARestore(t *testing.T) {
	w, _ := newFarm(t)
	w.now = w.now.Add(time.Hour)
	w.inviter.invited = nil
	w.run(api.Ready, both...)
	require.Len(t, w.inviter.invited, 2)
}

func TestEnroll_RevokedServerHasNoPod(t *testing.T) {
	w, _ := newFarm(t)
	w.setGap(0)
	w.snapshot.Workers.Revoked = []string{"a"}
	w.run("Revoked", roleStorage)
	require.Empty(t, w.budgets())
	w.snapshot.Workers.Revoked = nil
	w.run("Starting", both...)
}

func TestEnroll_RevocationReplacesOnlyTheWorkerOfThatServer(t *testing.T) {
	w := newWorld(t, pools, &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "node", K2Pow: &api.K2PowWorkers{Workers: 1}},
	})
	w.snapshot.Identities = map[string]node.Identity{"": {GapOpens: w.now, GapCloses: w.now.Add(time.Hour)}}
	w.run(api.Ready, roleK2Pow)
	w.start(roleK2Pow)
	w.snapshot.Workers.Revoked = []string{"other"}
	w.run(api.Ready, roleK2Pow)
	require.Equal(t, "m WORKER_ROLE_K2POW 1", w.tokenOf(&w.pods(roleK2Pow)[0]))

	w.snapshot.Workers.Revoked = []string{"m", "Not_In_Kubernetes"}
	w.run(api.Ready, roleK2Pow)
	allowed := w.pods(roleK2Pow)[0].Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	require.Equal(t, []corev1.NodeSelectorTerm{byName(corev1.NodeSelectorOpNotIn, "m")}, allowed.NodeSelectorTerms)
}
