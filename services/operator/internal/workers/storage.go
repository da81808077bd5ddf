package workers

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// specRevision is an annotation with a hash of the part of a storage worker's pod that its resource decides.
const specRevision = "smeshery.io/spec-revision"

// storagePass is a pass of a StorageWorker.
type storagePass struct {
	*pass
	worker api.StorageWorker
	// pod is the worker's; nil if there is none.
	pod   *corev1.Pod
	disks []disk
	// reported has the node's rows of the worker's disks, by name.
	reported map[string][]*pb.Disk
	// accepted has the requests that the node has got for each disk, by name. It lasts in the status.
	accepted map[string]*api.Accepted
}

func (p *storagePass) fields() (client.Object, *api.Release, *[]metav1.Condition) {
	return &p.worker, &p.worker.Spec.Release, &p.worker.Status.Conditions
}

func (*storagePass) cleanUp(context.Context) (bool, error) { return false, nil }

// run implements owner. It creates the worker's pod, or keeps it. An outdated pod is deleted, unless trials have just
// begun or its end would delete a claim. Then run requests drains and prunes, and sets the status.
func (p *storagePass) run(ctx context.Context) error {
	p.pod = p.unneeded[p.worker.Pod()]
	p.reported = make(map[string][]*pb.Disk)
	for _, d := range p.snapshot.Work.GetDisks() {
		if d.StorageWorker == p.name {
			p.reported[d.Name] = append(p.reported[d.Name], d)
		}
	}
	p.readAccepted()
	base, err := p.base(ctx)
	if err := cmp.Or(err, p.readClaims(ctx)); err != nil {
		return err
	}
	settled := p.tryMounts(ctx, base)
	switch next := p.withDisks(base); {
	case next == nil: // there is no disk, and a pod would initialize data in its temporary directory
	case p.pod == nil:
		p.create(ctx, next)
	case ended(p.pod): // it is deleted, and a later pass creates it again
	case !settled, p.mayKeepPod(next), p.protectsClaim():
		p.keep(p.pod.Name)
	}
	applyErr := p.apply(ctx)
	refusal := p.sendRequests(ctx) // the status gets what the node accepts here
	return cmp.Or(applyErr, p.describe(ctx), refusal)
}

// base returns the worker's pod without its disks.
func (p *storagePass) base(ctx context.Context) (*corev1.Pod, error) {
	spec := &p.worker.Spec
	pod, err := p.template(ctx, roleStorage, &spec.Scheduling)
	var all api.WorkerPoolList
	if err := cmp.Or(err, p.List(ctx, &all, client.UnsafeDisableDeepCopy)); err != nil {
		return nil, err
	}
	pod.Name = p.worker.Pod()
	c := &pod.Spec.Containers[0]
	security := pod.Spec.SecurityContext
	c.Args = append(c.Args, "--name="+p.name)
	hasGPUPool := slices.ContainsFunc(all.Items, func(w api.WorkerPool) bool {
		return w.Spec.Release == p.Release && w.Spec.GPU != nil
	})
	if hasGPUPool {
		c.Args = append(c.Args, fmt.Sprintf("--gpu-workers=%s-gpu-workers", p.NamePrefix))
	}
	security.RunAsUser = spec.User
	security.RunAsGroup = spec.Group
	if spec.User != nil && *spec.User == 0 {
		// Without it, root could read only its own files. It is the narrowest one that Pod Security "baseline" permits.
		security.RunAsNonRoot = new(false)
		c.SecurityContext.Capabilities = cmp.Or(c.SecurityContext.Capabilities, new(corev1.Capabilities))
		c.SecurityContext.Capabilities.Add = []corev1.Capability{"DAC_OVERRIDE"}
	}
	return pod, nil
}

// withDisks returns the pod with all disks that can be mounted; nil if no disk has a claim.
func (p *storagePass) withDisks(base *corev1.Pod) *corev1.Pod {
	pod := base.DeepCopy()
	// If no disk can be mounted, the cause is elsewhere, so no disk is left out.
	allStuck := !slices.ContainsFunc(p.disks, func(d disk) bool { return d.claimed && !d.stuck })
	c := &pod.Spec.Containers[0]
	for _, d := range p.disks {
		leftOut := d.stuck && !allStuck
		if d.claimed && !leftOut {
			c.Args = append(c.Args, fmt.Sprintf("--disk=%s=%s", d.Name, mount(pod, &d.Disk)))
		}
	}
	disks := pod.Spec.Volumes[len(base.Spec.Volumes):]
	if len(disks) == 0 {
		return nil
	}
	spec := &p.worker.Spec
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, specRevision, hash(disks, spec.User, spec.Group, spec.Scheduling))
	return withRevision(pod)
}

// mount adds a disk to a pod, and returns its path.
func mount(pod *corev1.Pod, d *api.Disk) string {
	m := corev1.VolumeMount{Name: "disk-" + d.Name, MountPath: "/disks/" + d.Name, ReadOnly: d.ReadOnly}
	pod.Spec.Containers[0].VolumeMounts = append(pod.Spec.Containers[0].VolumeMounts, m)
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: m.Name, VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: d.Claim, ReadOnly: d.ReadOnly},
	}})
	return m.MountPath
}

// mayKeepPod reports whether the pod need not be replaced by next now. A change of the resource's spec replaces it at
// once. An upgrade of the release waits for its proofs, because a proof on a read-only disk would lose all its work.
func (p *storagePass) mayKeepPod(next *corev1.Pod) bool {
	if p.pod.Annotations[revision] == next.Annotations[revision] {
		return true
	}
	specChanged := p.pod.Annotations[specRevision] != next.Annotations[specRevision]
	works := p.pod.Status.Phase == corev1.PodRunning && failureReason(p.pod) == ""
	if specChanged || !works {
		return false
	}
	if p.snapshot.Available() != nil { // the upgrade restarts the node too, so the proofs are unknown
		return true
	}
	for _, i := range p.snapshot.Identities {
		isProving := i.Task == node.PostProve && i.DataError == "" && i.TaskError == ""
		if isProving && i.StorageWorker == p.name {
			return true
		}
	}
	return false
}
