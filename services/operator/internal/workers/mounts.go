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
	// trialTime is how long the trials of a worker's disks get before its pod is replaced.
	trialTime = time.Minute
	// trialAgain is how long a trial that has passed prevents another one.
	trialAgain = 10 * time.Minute
)

// disk is one of the spec, with what Kubernetes reports of it.
type disk struct {
	api.Disk
	// claimed is set if a pod can name its claim, and bound if that has a volume.
	claimed, bound bool
	// stuck is set while its trial does not start.
	stuck bool
	// deleted is set if its claim is deleted as soon as no pod mounts it.
	deleted bool
	problem error
}

// readClaims fills p.disks with the disks of the spec, each with the state of its claim.
func (p *storagePass) readClaims(ctx context.Context) error {
	for _, spec := range p.worker.Spec.Disks {
		var claim corev1.PersistentVolumeClaim
		err := p.Get(ctx, p.Key(spec.Claim), &claim, client.UnsafeDisableDeepCopy)
		d := disk{Disk: spec, bound: claim.Status.Phase == corev1.ClaimBound}
		switch {
		case client.IgnoreNotFound(err) != nil:
			return err
		case err != nil, claim.Status.Phase == corev1.ClaimLost:
			d.problem = cluster.Problem("VolumeLost",
				"the claim %s or its volume does not exist; create it, or remove the disk from the spec", d.Claim)
		case claim.DeletionTimestamp != nil:
			// The running pod is all that still protects the volume.
			d.deleted = true
			d.claimed = p.mounts(&d) && p.pod.Spec.NodeName != ""
			d.problem = cluster.Problem("VolumeLost", "the claim %s is deleted as soon as the pod ends; "+
				"to keep its data, give its volume the reclaim policy Retain now, and claim it again", d.Claim)
		default:
			d.claimed = true
		}
		p.disks = append(p.disks, d)
	}
	return nil
}

// protectsClaim reports whether the end of the pod would delete a claim of the spec, and perhaps its data.
func (p *storagePass) protectsClaim() bool {
	return slices.ContainsFunc(p.disks, func(d disk) bool { return d.deleted && d.claimed })
}

// mounts reports whether the worker has a pod with the disk, which does not end.
func (p *storagePass) mounts(d *disk) bool {
	if p.pod == nil || !active(p.pod) {
		return false
	}
	return slices.ContainsFunc(p.pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == d.Claim
	})
}

// tryMounts finds the disks that keep the pod from starting. Kubernetes starts a pod only with all its volumes, and
// has no status for a single one. So each suspect gets a trial: a pod beside the worker's that mounts only this disk,
// and exits. The disk is left out for as long as its trial waits. It reports false while trials have just begun.
func (p *storagePass) tryMounts(ctx context.Context, base *corev1.Pod) (settled bool) {
	settled = true
	for n := range p.disks {
		d := &p.disks[n]
		works := p.mounts(d) && ready(p.pod)
		if !d.claimed || works {
			continue
		}
		if diskSettled := p.tryMount(ctx, base, d); !diskSettled {
			settled = false
		}
	}
	return settled
}

// tryMount starts the trial of a suspect disk, and marks the disk as stuck while its trial waits. It reports false
// until the trial has ended, or has waited for trialTime.
func (p *storagePass) tryMount(ctx context.Context, base *corev1.Pod, d *disk) (settled bool) {
	name := p.name + "-mount-" + hash(p.name, d.Claim, d.ReadOnly)
	existing := p.unneeded[name]
	if existing == nil {
		if !p.mayBlockStart(d) {
			return true
		}
		p.create(ctx, trialPod(base, name, &d.Disk))
		return false
	}
	age := p.now.Sub(existing.CreationTimestamp.Time)
	if ended(existing) {
		if age < trialAgain { // its pod prevents another trial
			p.keep(name)
		}
		return true
	}
	p.keep(name)
	d.stuck = true
	d.problem = cluster.Problem("MountFailed", "Kubernetes cannot mount the claim %s; see kubectl describe "+
		"pod %s. The disk is added again when that pod starts", d.Claim, name)
	return age > trialTime
}

// mayBlockStart reports whether the pod has waited too long for something that may be this disk.
func (p *storagePass) mayBlockStart(d *disk) bool {
	switch {
	case len(p.disks) == 1, !p.mounts(d):
		return false
	case p.pod.Spec.NodeName == "":
		return !d.bound && p.now.Sub(p.pod.CreationTimestamp.Time) > startTimeout
	}
	return p.overdue(p.pod, corev1.PodReadyToStartContainers)
}

func trialPod(worker *corev1.Pod, name string, d *api.Disk) *corev1.Pod {
	pod := oneShotPod(worker, name, roleMount, "smeshery", "version")
	mount(pod, d)
	// Otherwise an unbound claim might get a volume on another machine.
	pod.Spec.Affinity.PodAffinity = &corev1.PodAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: sameKubernetesNode(worker),
	}
	return pod
}
