package workers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

const (
	// lostAfter is how long after its grace period a deleted pod shows that it cannot end.
	lostAfter = time.Minute
	// maxExplained is how many servers have a message in the status, because Kubernetes limits the size of an object.
	maxExplained = 20
)

// describe sets the status, and returns the first problem of a server. A server that only starts comes last.
func (p *storagePass) describe(ctx context.Context, servers []*server) error {
	status := api.StoragePoolStatus{Conditions: p.pool.Status.Conditions}
	var disks []*pb.Disk
	var problems []error
	var working int
	for _, s := range servers {
		row := api.ServerStatus{
			Name: s.worker, Space: spaceOf(s.neededDisks()), ProofsDueFrom: s.dueFrom, ProofsDueUntil: s.dueUntil,
		}
		disks = append(disks, s.neededDisks()...)
		if s.pod != nil && ready(s.pod) {
			working++
		}
		if s.hasProofsDue() {
			status.Proving++
		}
		if problem := s.problem(ctx); problem != nil {
			row.Reason, row.Message = cluster.Explain(problem)
			problems = append(problems, fmt.Errorf("%s: %w", s.worker, problem))
		}
		if len(problems) > maxExplained {
			row.Message = ""
		}
		status.Servers = append(status.Servers, row)
	}
	status.Workers = fmt.Sprintf("%d/%d", working, len(servers))
	status.Space = spaceOf(disks)
	p.pool.Status = status

	if len(servers) == 0 {
		return cluster.Problem("NoKubernetesNode",
			"no Kubernetes node has the labels %s; label the servers with disks", labels.Set(p.pool.Spec.NodeSelector))
	}
	if len(problems) == 0 {
		return nil
	}
	worst := max(0, slices.IndexFunc(problems, cluster.NeedsAction))
	return fmt.Errorf("%d of %d servers are not ready; %w", len(problems), len(servers), problems[worst])
}

func spaceOf(disks []*pb.Disk) api.Space {
	var available, identities int32
	var size, free uint64
	for _, d := range disks {
		identities += int32(d.Identities)
		if d.Error == "" {
			available++
			size += d.Size
			free += d.FreeForData
		}
	}
	return api.Space{
		Disks: fmt.Sprintf("%d/%d", available, len(disks)), Identities: identities,
		Size: rounded(size), FreeForData: rounded(free),
	}
}

// neededDisks leaves out the disks that the node only remembers: they are drained or replaced, and have no identities.
func (s *server) neededDisks() []*pb.Disk {
	works := make(map[string]bool)
	for _, d := range s.disks {
		works[d.Name] = works[d.Name] || d.Error == ""
	}
	return slices.DeleteFunc(slices.Clone(s.disks), func(d *pb.Disk) bool {
		isSuperseded := d.Drain != nil || works[d.Name]
		return d.Error != "" && d.Identities == 0 && isSuperseded
	})
}

// problem returns the server's problem that most likely causes its others.
func (s *server) problem(ctx context.Context) error {
	cause := s.obstacle
	for _, c := range s.claims {
		cause = cmp.Or(cause, c.problem)
	}
	starting := cluster.Progress("Starting", "pod %s is not ready yet", api.StoragePod(s.worker))
	if s.pod == nil {
		return cmp.Or(cause, starting)
	}
	cause = cmp.Or(s.checkKubernetesNode(ctx), cause)
	if !ready(s.pod) {
		return cmp.Or(cause, s.unschedulable(s.pod), s.failure(s.pod), starting)
	}
	return cmp.Or(cause, s.checkDisks())
}

func (s *server) checkDisks() error {
	disks := s.neededDisks()
	for _, d := range disks {
		if d.Error != "" {
			return cluster.Problem("DiskUnavailable", "%s: %s", d.Name, d.Error)
		}
	}
	switch {
	case len(disks) < len(s.claims):
		return cluster.Progress("Starting", "some disks have not been reported to the node")
	case len(disks) == 0: // no event, because this is also so for a moment after the first start
		return cluster.Progress("NoDisk", "the worker has reported no disks; mount its filesystems under %s",
			s.pool.Spec.Directory)
	}
	return nil
}

// checkKubernetesNode returns the problem of a pod that cannot be replaced.
func (s *server) checkKubernetesNode(ctx context.Context) error {
	if s.pod.Spec.NodeName == "" {
		return nil
	}
	var kubeNode corev1.Node
	err := s.Get(ctx, client.ObjectKey{Name: s.pod.Spec.NodeName}, &kubeNode, client.UnsafeDisableDeepCopy)
	notReady := slices.ContainsFunc(kubeNode.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
	if notReady {
		return cluster.Problem("KubernetesNodeLost",
			"the Kubernetes node %s is not ready; repair it before the next cycle gap", kubeNode.Name)
	}
	if end := s.pod.DeletionTimestamp; end != nil && s.now.Sub(end.Time) > lostAfter {
		return cluster.Problem("WorkerFailed", "pod %s is not terminating; look for a hung disk on %s",
			s.pod.Name, s.pod.Spec.NodeName)
	}
	return client.IgnoreNotFound(err)
}
