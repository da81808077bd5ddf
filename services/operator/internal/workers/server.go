package workers

import (
	"context"

	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// server is one storage worker in a pass of its pool.
type server struct {
	*storagePass
	// worker is its name, which its certificate has.
	worker string
	// pod is nil if there is none.
	pod    *corev1.Pod
	claims []claim
	// reported and disks are from the node's last reply. They are nil if the node does not know the worker.
	reported *pb.StorageWorker
	disks    []*pb.Disk
	// dueFrom and dueUntil are the period of its next proofs. They are nil if it has none.
	dueFrom, dueUntil *metav1.Time
	// obstacle is why it cannot get a pod.
	obstacle error
}

// runPod creates the worker's pod, or keeps it. Otherwise the pass deletes the pod, and a later pass creates it again.
func (s *server) runPod(ctx context.Context, base *corev1.Pod) error {
	if s.snapshot.IsRevoked(s.worker) {
		return cluster.Problem("Revoked",
			"the server is revoked; when it can be trusted again, run: kubectl smeshery -n %s worker admit %s",
			s.Namespace, s.worker)
	}
	next := base.DeepCopy()
	next.Name = api.StoragePod(s.worker)
	next.Labels[api.LabelStorageWorker] = s.worker
	if s.hasClaims() {
		return s.runWithClaims(ctx, next)
	}
	s.addDirectory(next)
	return s.converge(ctx, withRevision(next))
}

// addDirectory ties a pod to its Kubernetes node, and mounts the directory at the path that it has there.
func (s *server) addDirectory(pod *corev1.Pod) {
	directory := s.pool.Spec.Directory
	addArgs(pod, "--disk-root="+directory)
	mount := corev1.VolumeMount{
		Name: "disks", MountPath: directory, MountPropagation: new(corev1.MountPropagationHostToContainer),
	}
	addVolume(pod, mount, corev1.VolumeSource{
		HostPath: &corev1.HostPathVolumeSource{Path: directory, Type: new(corev1.HostPathDirectoryOrCreate)},
	})
	// With spec.nodeName, the pod would bypass the scheduler, and return to a Kubernetes node that is drained.
	requireOfKubernetesNode(pod, byName(corev1.NodeSelectorOpIn, s.worker))
	// These taints would evict it despite its budget, although it can run nowhere else.
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		pod.Spec.Tolerations = append(pod.Spec.Tolerations,
			corev1.Toleration{Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute})
	}
}

// converge creates next if the worker has no pod, and keeps a pod that need not be replaced by next now.
func (s *server) converge(ctx context.Context, next *corev1.Pod) error {
	if s.pod == nil {
		return s.createPod(ctx, next)
	}
	isCurrent := !ended(s.pod) && s.pod.Annotations[revision] == next.Annotations[revision]
	if isCurrent || s.mayBeProving() {
		s.keep(s.pod.Name)
	}
	return nil
}

func (s *server) createPod(ctx context.Context, next *corev1.Pod) error {
	var other corev1.Pod
	err := s.Get(ctx, s.WorkerKey(next.Name), &other, client.UnsafeDisableDeepCopy)
	if pool := other.Labels[api.LabelStoragePool]; err == nil && pool != s.name {
		return cluster.Problem("NameInUse", "the StoragePool %s also selects this server; select it in only one pool",
			pool)
	}
	s.create(ctx, next)
	return nil
}

// mayBeProving reports whether a replacement of the pod could interrupt or delay a proof.
func (s *server) mayBeProving() bool {
	if s.pod.Status.Phase != corev1.PodRunning {
		return false
	}
	if s.snapshot.Available() != nil { // an upgrade restarts the node too, and a new pod would get no token
		return true
	}
	if s.snapshot.HasOtherProtocol(s.worker, pb.WorkerRole_WORKER_ROLE_STORAGE) {
		return false // the node accepts none of its proofs
	}
	isBroken := s.failure(s.pod) != nil && !s.reported.GetRunning()
	return s.hasProofsDue() && !isBroken
}

// duePeriod returns the period of the node's last reply. An operator that has had no reply since its start uses what
// its predecessor has stored in the pool's status.
func (s *server) duePeriod() (from, until *metav1.Time) {
	if s.snapshot.Work == nil {
		for _, stored := range s.pool.Status.Servers {
			if stored.Name == s.worker {
				return stored.ProofsDueFrom, stored.ProofsDueUntil
			}
		}
	}
	return wholeSeconds(s.reported.GetBusyFrom()), wholeSeconds(s.reported.GetBusyUntil())
}

// wholeSeconds returns a time as Kubernetes stores it, so that an unchanged status is not written again.
func wholeSeconds(t *timestamppb.Timestamp) *metav1.Time {
	if t == nil {
		return nil
	}
	return new(metav1.Unix(t.Seconds, 0))
}

// hasProofsDue compares the period with the clock, so it also changes while the node is unavailable.
func (s *server) hasProofsDue() bool {
	if s.dueFrom == nil || s.dueUntil == nil {
		return false
	}
	return !s.now.Before(s.dueFrom.Time) && s.now.Before(s.dueUntil.Time)
}
