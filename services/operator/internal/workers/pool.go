package workers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/pkg/post"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// labelsPerWorker is the least work for which a GPU worker starts: 256 MiB, or about a minute of a fast card.
const labelsPerWorker = 1 << 24

// poolPass is a pass of a WorkerPool.
type poolPass struct {
	*pass
	pool api.WorkerPool
}

func (p *poolPass) fields() (client.Object, *api.Release, *[]metav1.Condition) {
	return &p.pool, &p.pool.Spec.Release, &p.pool.Status.Conditions
}

func (p *poolPass) run(ctx context.Context) error {
	if err := p.snapshot.Available(); err != nil { // without the reports of workers, there seems to be no work
		return cluster.Unavailable(err)
	}
	p.pool.Status = api.WorkerPoolStatus{
		Conditions:   p.pool.Status.Conditions,
		ToInitialize: rounded(p.snapshot.Work.GetLabelsToInitialize() * post.LabelSize),
	}
	gpu := p.runGPUWorkers(ctx)
	k2pow := p.runK2PowWorkers(ctx)
	return cmp.Or(p.apply(ctx), p.nodeProblem(), k2pow, gpu)
}

func (p *poolPass) runGPUWorkers(ctx context.Context) error {
	spec := p.pool.Spec.GPU
	if spec == nil {
		_, err := p.cleanUp(ctx)
		return err
	}
	base, err := p.template(ctx, roleGPU, &spec.Scheduling)
	if err != nil {
		return err
	}
	c := &base.Spec.Containers[0]
	c.Image, base.Spec.Affinity.NodeAffinity = cmp.Or(spec.Image, c.Image), p.withDevice()
	room, missing := p.findDevices(ctx, withRevision(separated(base)))
	labels := p.snapshot.Work.GetLabelsToInitialize()
	needed := int(min((labels+labelsPerWorker-1)/labelsPerWorker, uint64(spec.MaxWorkers)))
	return cmp.Or(missing, p.scale(ctx, base, demand{needed, room, int(spec.MaxWorkers)}, &p.pool.Status.GPUWorkers))
}

func (p *poolPass) runK2PowWorkers(ctx context.Context) error {
	opens := p.nextGap()
	spec := p.pool.Spec.K2Pow
	if !opens.IsZero() {
		p.pool.Status.NextGap = new(metav1.Unix(opens.Unix(), 0))
	}
	if spec == nil || opens.IsZero() || opens.Sub(p.now) > time.Duration(spec.WarmUpSeconds)*time.Second {
		return nil
	}
	base, err := p.template(ctx, roleK2Pow, &spec.Scheduling)
	if err != nil {
		return err
	}
	n := int(spec.Workers)
	return p.scale(ctx, withRevision(separated(base)), demand{n, n, n}, &p.pool.Status.K2PowWorkers)
}

// nextGap returns the start of the first gap, of any schedule, that is not over and still has a proof to make; zero if
// there is none.
func (p *poolPass) nextGap() (opens time.Time) {
	for _, i := range p.snapshot.Identities {
		if i.GapCloses.After(p.now) && i.DataError == "" && !i.Signing.Stopped() &&
			(opens.IsZero() || i.GapOpens.Before(opens)) {
			opens = i.GapOpens
		}
	}
	return opens
}

// separated allows one such pod on a Kubernetes node, unless a device plugin prevents that two share a device.
func separated(pod *corev1.Pod) *corev1.Pod {
	if len(extended(pod)) == 0 {
		pod.Spec.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: sameKubernetesNode(pod),
		}
	}
	return pod
}

// extended returns the resources of device plugins that a pod needs.
func extended(pod *corev1.Pod) corev1.ResourceList {
	found := make(corev1.ResourceList)
	for name, amount := range pod.Spec.Containers[0].Resources.Limits {
		if strings.Contains(string(name), "/") {
			found[name] = amount
		}
	}
	return found
}

// demand is in workers: how many there is work for, how many the Kubernetes nodes have room for, and the limit.
type demand struct{ needed, room, most int }

// scale retains and creates the pods of base's role, and counts the ready ones. Workers that have a Kubernetes node
// stay until there is no work at all: stopping them one by one would only delay the end. One that fails gets a
// substitute if there is room. It returns a problem if a worker fails, or none has found a Kubernetes node.
func (p *poolPass) scale(ctx context.Context, base *corev1.Pod, d demand, readyWorkers *int32) (problem error) {
	if d.needed == 0 {
		return nil
	}
	taken := maps.Clone(p.unneeded)
	var total, working int
	lacking := func() bool { return working < d.needed && total < min(d.room, d.most) }
	for _, pod := range p.current(base) {
		if scheduled := pod.Spec.NodeName != ""; scheduled && total == d.most || !scheduled && !lacking() {
			break
		}
		delete(p.unneeded, pod.Name)
		failure := p.failure(pod)
		total++
		if total == 1 {
			problem = p.unschedulable(pod)
		}
		problem = cmp.Or(problem, failure)
		if failure == nil {
			working++
		}
		if ready(pod) {
			*readyWorkers++
		}
	}
	// The lowest free names, so that a pass with an outdated cache only repeats the writes of the last one.
	for n := 0; lacking(); n++ {
		if name := fmt.Sprintf("%s-%s-%d", p.name, base.Labels[api.LabelRole], n); taken[name] == nil {
			pod := base.DeepCopy()
			pod.Name = name
			total = total + 1
			working = working + 1
			p.create(ctx, pod)
		}
	}
	return problem
}

// current returns the pods that were made from base and have not ended, those with a Kubernetes node first.
func (p *poolPass) current(base *corev1.Pod) (pods []*corev1.Pod) {
	for _, pod := range p.unneeded {
		if pod.Labels[api.LabelRole] == base.Labels[api.LabelRole] && pod.DeletionTimestamp == nil && !ended(pod) &&
			pod.Annotations[revision] == base.Annotations[revision] {
			pods = append(pods, pod)
		}
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(cmp.Compare(b.Spec.NodeName, a.Spec.NodeName), cmp.Compare(a.Name, b.Name))
	})
	return pods
}
