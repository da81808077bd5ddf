package workers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// lostAfter is how long after its grace period a deleted pod shows that it cannot end.
const lostAfter = time.Minute

// describe sets the status, and returns the problem that most likely causes the others.
func (p *storagePass) describe(ctx context.Context) error {
	var volumes error
	for _, d := range p.disks {
		volumes = cmp.Or(volumes, d.problem)
	}
	disks := p.describeDisks()
	if p.pod == nil {
		return cmp.Or(volumes, p.nodeProblem(), p.starting())
	}
	p.worker.Status.KubernetesNode = p.pod.Spec.NodeName
	return cmp.Or(p.checkKubernetesNode(ctx), volumes, p.nodeProblem(), p.unschedulable(p.pod), p.failure(p.pod),
		p.starting(), disks, p.checkRemoved())
}

func (p *storagePass) starting() error {
	if p.pod != nil && ready(p.pod) {
		return nil
	}
	return cluster.Progress("Starting", "pod %s is not ready yet", p.worker.Pod())
}

// describeDisks sets the status of each disk and their sums, and returns the first problem that the node has with a
// disk.
func (p *storagePass) describeDisks() (problem error) {
	s := &p.worker.Status
	*s = api.StorageWorkerStatus{Conditions: s.Conditions}
	var available int
	var size, free uint64
	for _, d := range p.disks {
		row := merged(p.reported[d.Name])
		switch {
		case d.problem != nil:
			row.Error = d.problem.Error()
		case row.Error != "":
			problem = cmp.Or(problem, cluster.Problem("DiskUnavailable",
				"%s: %s. The pod sees a disk that is mounted again only after kubectl delete pod %s",
				d.Name, row.Error, p.worker.Pod()))
		case row.Size == 0:
			problem = cmp.Or(problem, cluster.Progress("Starting", "the node has no report of the disk %s", d.Name))
		default:
			available++
		}
		size += row.Size
		free += row.FreeForData
		s.Identities += int32(row.Identities)
		s.Disks = append(s.Disks, api.DiskStatus{
			Name: d.Name, Device: row.Device, ReadOnly: row.ReadOnly, Problem: row.Error,
			Warning: cmp.Or(row.DrainObstacle, row.Warning), Drained: drained(row.Drain),
			UnusedBytes: int64(row.UnusedBytes), Accepted: *p.accepted[d.Name],
			Space: api.Space{
				Identities: int32(row.Identities), Size: rounded(row.Size), FreeForData: rounded(row.FreeForData),
			},
		})
	}
	s.Available = fmt.Sprintf("%d/%d", available, len(p.disks))
	s.Size = rounded(size)
	s.FreeForData = rounded(free)
	return problem
}

// merged sums up the rows of one mount point: its current disk, and earlier ones that identities still need.
func merged(rows []*pb.Disk) *pb.Disk {
	out := new(pb.Disk)
	hasWorkingDisk := slices.ContainsFunc(rows, func(d *pb.Disk) bool { return d.Error == "" })
	for _, d := range rows {
		// A read-only disk gets a new name with each pod. The node remembers its old name until the next proof.
		isUnneeded := d.Error != "" && d.Identities == 0 && d.Drain == nil
		if isUnneeded && hasWorkingDisk {
			continue
		}
		if out.Size == 0 || d.Error == "" { // prefer the figures of the disk that works
			out.Size = d.Size
			out.FreeForData = d.FreeForData
			out.Device = d.Device
			out.ReadOnly = d.ReadOnly
			out.Warning = d.Warning
		}
		out.Error = cmp.Or(out.Error, d.Error)
		out.Identities += d.Identities
		out.UnusedBytes += d.UnusedBytes
		if out.Drain == nil || d.Drain.GetDone() < d.Drain.GetTotal() { // prefer a drain that has not ended
			out.Drain = d.Drain
			out.DrainObstacle = d.DrainObstacle
		}
	}
	return out
}

// checkRemoved reports the first disk that is not in the spec any more, and has data that identities need.
func (p *storagePass) checkRemoved() error {
	removed := maps.Clone(p.reported)
	for _, d := range p.disks {
		delete(removed, d.Name)
	}
	if len(removed) == 0 {
		return nil
	}
	var needed []string
	for _, i := range p.snapshot.Identities {
		onRemovedDisk := i.StorageWorker == p.name && removed[i.Disk] != nil
		if onRemovedDisk && !i.Signing.Stopped() {
			needed = append(needed, i.Disk)
		}
	}
	if len(needed) == 0 {
		return nil
	}
	return cluster.Problem("DiskUnavailable",
		"%s is not in the spec, but has the data of identities; add it to a StorageWorker", slices.Min(needed))
}

// checkKubernetesNode returns the problem of a pod that cannot be replaced.
func (p *storagePass) checkKubernetesNode(ctx context.Context) error {
	if p.pod.Spec.NodeName == "" {
		return nil
	}
	var kubeNode corev1.Node
	err := p.Get(ctx, client.ObjectKey{Name: p.pod.Spec.NodeName}, &kubeNode, client.UnsafeDisableDeepCopy)
	notReady := slices.ContainsFunc(kubeNode.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
	if notReady {
		return cluster.Problem("KubernetesNodeLost", "%s is not ready; repair it before the next cycle gap. "+
			"If other Kubernetes nodes can mount the volumes, turn it off and give it the taint %s",
			kubeNode.Name, corev1.TaintNodeOutOfService)
	}
	if end := p.pod.DeletionTimestamp; end != nil && p.now.Sub(end.Time) > lostAfter {
		return cluster.Problem("WorkerFailed", "pod %s does not end; look for a disk that hangs on %s",
			p.pod.Name, p.pod.Spec.NodeName)
	}
	return client.IgnoreNotFound(err)
}
