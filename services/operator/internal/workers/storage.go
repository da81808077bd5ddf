package workers

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// storagePass is a pass of a StoragePool.
type storagePass struct {
	*pass
	pool api.StoragePool
}

func (p *storagePass) fields() (client.Object, *api.Release, *[]metav1.Condition) {
	return &p.pool, &p.pool.Spec.Release, &p.pool.Status.Conditions
}

// cleanUp implements owner. It deletes the pool's disruption budgets.
func (p *storagePass) cleanUp(ctx context.Context) (bool, error) {
	return false, p.protect(ctx, nil, nil)
}

// run implements owner.
func (p *storagePass) run(ctx context.Context) error {
	base, err := p.base(ctx)
	if err != nil {
		return err
	}
	names, err := p.serverNames(ctx)
	if err != nil {
		return err
	}
	servers := p.newServers(names)
	budgets := p.protect(ctx, base, servers)
	for _, s := range servers {
		s.obstacle = s.runPod(ctx, base)
	}
	return cmp.Or(p.apply(ctx), budgets, p.enroll(ctx), p.nodeProblem(), p.describe(ctx, servers))
}

func (p *storagePass) hasClaims() bool { return len(p.pool.Spec.Claims) > 0 }

// serverNames returns the sorted names of the pool's workers.
func (p *storagePass) serverNames(ctx context.Context) (names []string, err error) {
	if p.hasClaims() {
		return []string{p.name}, nil
	}
	var selected corev1.NodeList
	err = p.List(ctx, &selected, client.MatchingLabels(p.pool.Spec.NodeSelector), client.UnsafeDisableDeepCopy)
	for n := range selected.Items {
		names = append(names, selected.Items[n].Name)
	}
	slices.Sort(names)
	return names, err
}

// newServers returns the servers with their pods, and with what the node reports of them.
func (p *storagePass) newServers(names []string) (servers []*server) {
	byName := make(map[string]*server, len(names))
	for _, name := range names {
		s := &server{storagePass: p, worker: name, pod: p.unneeded[api.StoragePod(name)]}
		byName[name] = s
		servers = append(servers, s)
	}
	for _, reported := range p.snapshot.Work.GetStorageWorkers() {
		if s := byName[reported.Name]; s != nil {
			s.reported = reported
		}
	}
	for _, disk := range p.snapshot.Work.GetDisks() {
		if s := byName[disk.StorageWorker]; s != nil {
			s.disks = append(s.disks, disk)
		}
	}
	for _, s := range servers {
		s.dueFrom, s.dueUntil = s.duePeriod()
	}
	return servers
}

// base returns what the pods of all servers have in common.
func (p *storagePass) base(ctx context.Context) (*corev1.Pod, error) {
	spec := &p.pool.Spec
	scheduling := spec.Scheduling
	if !p.hasClaims() { // each pod names its Kubernetes node, so a change of the selector need not replace it
		scheduling.NodeSelector = nil
	}
	pod, err := p.template(ctx, roleStorage, &scheduling)
	if err != nil {
		return nil, err
	}
	pod.Spec.SecurityContext.RunAsUser = spec.User
	pod.Spec.SecurityContext.RunAsGroup = spec.Group
	return pod, nil
}
