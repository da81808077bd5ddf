package workers

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

const (
	// claimRoot is the directory below which a pod has its claims.
	claimRoot = "/mnt/smeshery"
	// trialTime is how long the trials of a worker's disks get before its pod is replaced.
	trialTime = time.Minute
	// trialAgain is how long a trial that has passed prevents another one.
	trialAgain = 10 * time.Minute
)

// claim is one of the spec, with what Kubernetes reports of it.
type claim struct {
	api.Claim
	// claimed is set if a pod can name its claim, and bound if that has a volume.
	claimed, bound bool
	// stuck is set while its trial does not start.
	stuck bool
	// deleted is set if its claim is deleted as soon as no pod mounts it.
	deleted bool
	problem error
}

// runWithClaims is runPod for a pool with claims. A change of the mounted claims replaces the pod even while proofs are
// due, because these may be the proofs of a disk that has returned.
func (s *server) runWithClaims(ctx context.Context, next *corev1.Pod) error {
	if err := s.readClaims(ctx); err != nil {
		s.keep(next.Name)
		return err
	}
	s.avoidRevoked(next)
	settled := s.tryMounts(ctx, next)
	s.addClaims(next)
	isActive := s.pod != nil && active(s.pod)
	switch {
	case len(claimsOf(next)) == 0:
	case isActive && !settled, s.protectsClaim():
		s.keep(next.Name)
	case s.pod == nil, slices.Equal(claimsOf(s.pod), claimsOf(next)):
		return s.converge(ctx, withRevision(next))
	}
	return nil
}

// addClaims gives a pod all claims that can be mounted.
func (s *server) addClaims(pod *corev1.Pod) {
	// Many provisioners make a volume of a directory on the system's disk. Naming the claim confirms that.
	addArgs(pod, "--disk-root="+claimRoot, "--allow-system-disk")
	// If no claim can be mounted, the cause is elsewhere, so no claim is left out.
	allStuck := !slices.ContainsFunc(s.claims, func(c claim) bool { return c.claimed && !c.stuck })
	for _, c := range s.claims {
		leftOut := c.stuck && !allStuck
		if c.claimed && !leftOut {
			addClaim(pod, &c.Claim)
		}
	}
}

func addClaim(pod *corev1.Pod, c *api.Claim) {
	mount := corev1.VolumeMount{Name: "disk-" + hash(c.Name), MountPath: claimRoot + "/" + c.Name, ReadOnly: c.ReadOnly}
	addVolume(pod, mount, corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: c.Name, ReadOnly: c.ReadOnly},
	})
}

// claimsOf returns the names of a pod's claims.
func claimsOf(pod *corev1.Pod) (names []string) {
	for _, volume := range pod.Spec.Volumes {
		if source := volume.PersistentVolumeClaim; source != nil {
			names = append(names, source.ClaimName)
		}
	}
	return names
}

// readClaims fills s.claims from the spec.
func (s *server) readClaims(ctx context.Context) error {
	for _, spec := range s.pool.Spec.Claims {
		var object corev1.PersistentVolumeClaim
		err := s.Get(ctx, s.WorkerKey(spec.Name), &object, client.UnsafeDisableDeepCopy)
		c := claim{Claim: spec, bound: object.Status.Phase == corev1.ClaimBound}
		switch {
		case client.IgnoreNotFound(err) != nil:
			return err
		case err != nil, object.Status.Phase == corev1.ClaimLost:
			c.problem = cluster.Problem("VolumeLost",
				"the claim %s or its volume does not exist; create it, or remove it from the spec",
				s.WorkerKey(c.Name))
		case object.DeletionTimestamp != nil:
			// The running pod is all that still protects the volume.
			c.deleted = true
			c.claimed = s.mounts(&c) && s.pod.Spec.NodeName != ""
			c.problem = cluster.Problem("VolumeLost", "the claim %s will be deleted as soon as the pod stops; "+
				"to keep its data, set its volume's reclaim policy to Retain now, and claim it again", c.Name)
		default:
			c.claimed = true
		}
		s.claims = append(s.claims, c)
	}
	return nil
}

// protectsClaim reports whether the end of the pod would delete a claim of the spec, and perhaps its data.
func (s *server) protectsClaim() bool {
	return slices.ContainsFunc(s.claims, func(c claim) bool { return c.deleted && c.claimed })
}

// mounts reports whether the worker has a pod with the disk, which does not end.
func (s *server) mounts(c *claim) bool {
	return s.pod != nil && active(s.pod) && slices.Contains(claimsOf(s.pod), c.Name)
}

// tryMounts finds the disks that keep the pod from starting. Kubernetes starts a pod only with all its volumes, and
// has no status for a single one. So each suspect gets a trial: a pod beside the worker's that mounts only this disk,
// and exits. The disk is left out for as long as its trial waits. It reports false while trials have just begun.
func (s *server) tryMounts(ctx context.Context, base *corev1.Pod) (settled bool) {
	settled = true
	for n := range s.claims {
		c := &s.claims[n]
		works := s.mounts(c) && ready(s.pod)
		if !c.claimed || works {
			continue
		}
		if diskSettled := s.tryMount(ctx, base, c); !diskSettled {
			settled = false
		}
	}
	return settled
}

// tryMount starts the trial of a suspect disk, and marks the disk as stuck while its trial waits. It reports false
// until the trial has ended, or has waited for trialTime.
func (s *server) tryMount(ctx context.Context, base *corev1.Pod, c *claim) (settled bool) {
	name := s.name + "-mount-" + hash(s.name, c.Name, c.ReadOnly)
	existing := s.unneeded[name]
	if existing == nil {
		if !s.mayBlockStart(c) {
			return true
		}
		s.create(ctx, trialPod(base, name, &c.Claim))
		return false
	}
	age := s.now.Sub(existing.CreationTimestamp.Time)
	if ended(existing) {
		if age < trialAgain { // its pod prevents another trial
			s.keep(name)
		}
		return true
	}
	s.keep(name)
	c.stuck = true
	c.problem = cluster.Problem("MountFailed", "Kubernetes cannot mount the claim %s; see kubectl -n %s describe "+
		"pod %s. The disk is added again when that pod starts", c.Name, s.WorkerNamespace, name)
	return age > trialTime
}

// mayBlockStart reports whether the pod has waited too long for something that may be this disk.
func (s *server) mayBlockStart(c *claim) bool {
	switch {
	case len(s.claims) == 1, !s.mounts(c):
		return false
	case s.pod.Spec.NodeName == "":
		return !c.bound && s.now.Sub(s.pod.CreationTimestamp.Time) > startTimeout
	}
	return s.overdue(s.pod, corev1.PodReadyToStartContainers)
}

func trialPod(worker *corev1.Pod, name string, c *api.Claim) *corev1.Pod {
	pod := oneShotPod(worker, name, roleMount, "smeshery", "version")
	addClaim(pod, c)
	// Otherwise an unbound claim might get a volume on another machine.
	pod.Spec.Affinity.PodAffinity = &corev1.PodAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: beside(worker.Labels),
	}
	return pod
}
