package workers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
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
	return cmp.Or(p.apply(ctx), p.enroll(ctx), p.nodeProblem(), k2pow, gpu)
}

// runGPUWorkers runs a GPU worker for each labelsPerWorker that are left to compute, as far as the devices and the spec
// allow.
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
	c.Image = cmp.Or(spec.Image, c.Image)
	allowed := nodeaffinity.GetRequiredNodeAffinity(base)
	requireOfKubernetesNode(base, p.withDevice())
	base = withRevision(onePerKubernetesNode(base))
	room, noDevices := p.findDevices(ctx, base, allowed)
	labels := p.snapshot.Work.GetLabelsToInitialize()
	needed := int(min((labels+labelsPerWorker-1)/labelsPerWorker, uint64(spec.MaxWorkers)))
	workers := demand{needed: needed, room: room, most: int(spec.MaxWorkers)}
	problem := p.scale(ctx, base, workers, &p.pool.Status.GPUWorkers)
	return cmp.Or(noDevices, problem)
}

// runK2PowWorkers runs all k2pow workers from shortly before a cycle gap until its proofs are made. At other times it
// keeps no pod, so the pass deletes them.
func (p *poolPass) runK2PowWorkers(ctx context.Context) error {
	opens := p.nextGap()
	spec := p.pool.Spec.K2Pow
	if !opens.IsZero() {
		p.pool.Status.NextGap = new(metav1.Unix(opens.Unix(), 0))
	}
	if spec == nil || opens.IsZero() {
		return nil
	}
	if warmUp := time.Duration(spec.WarmUpSeconds) * time.Second; opens.Sub(p.now) > warmUp {
		return nil
	}
	base, err := p.template(ctx, roleK2Pow, &spec.Scheduling)
	if err != nil {
		return err
	}
	n := int(spec.Workers)
	workers := demand{needed: n, room: n, most: n}
	return p.scale(ctx, withRevision(onePerKubernetesNode(base)), workers, &p.pool.Status.K2PowWorkers)
}

// nextGap returns the start of the first gap, of any schedule, that is not over and still has a proof to make; zero if
// there is none.
func (p *poolPass) nextGap() (opens time.Time) {
	for _, i := range p.snapshot.Identities {
		willProve := i.GapCloses.After(p.now) && i.DataError == "" && !i.Signing.Stopped()
		isEarliest := opens.IsZero() || i.GapOpens.Before(opens)
		if willProve && isEarliest {
			opens = i.GapOpens
		}
	}
	return opens
}

// demand is in workers: how many there is work for, how many the Kubernetes nodes have room for, and the limit.
type demand struct{ needed, room, most int }

// podCount counts the pods that a pass has kept or created. A pod is working unless it fails.
type podCount struct{ total, working int }

// needsMore reports whether there is work and room for another worker. So a worker that fails gets a substitute.
func (d demand) needsMore(have podCount) bool {
	return have.working < d.needed && have.total < min(d.room, d.most)
}

// keeps reports whether an existing pod stays. A worker that has a Kubernetes node stays until there is no work at all,
// because stopping workers one by one would only delay the end.
func (d demand) keeps(pod *corev1.Pod, have podCount) bool {
	if pod.Spec.NodeName != "" {
		return have.total < d.most
	}
	return d.needsMore(have)
}

// scale keeps and creates pods like base until the demand is met, and counts those that run. It returns a problem if a
// worker fails, or if no worker has found a Kubernetes node.
func (p *poolPass) scale(ctx context.Context, base *corev1.Pod, d demand, running *int32) (problem error) {
	if d.needed == 0 {
		return nil
	}
	existing := maps.Clone(p.unneeded)
	var have podCount
	for i, pod := range p.currentPods(base) {
		if !d.keeps(pod, have) {
			break
		}
		p.keep(pod.Name)
		have.total++
		if i == 0 { // scheduled pods come first, so if this pod has no Kubernetes node, none has
			problem = p.unschedulable(pod)
		}
		if failure := p.failure(pod); failure != nil {
			problem = cmp.Or(problem, failure)
			continue
		}
		have.working++
		// A worker can finish a small task before the kubelet has probed whether it is ready.
		if pod.Status.Phase == corev1.PodRunning {
			*running++
		}
	}
	p.createWorkers(ctx, base, d, have, existing)
	return problem
}

// createWorkers creates the pods that the demand still needs. They get the lowest free names, so that a pass with an
// outdated cache only repeats the writes of the last pass.
func (p *poolPass) createWorkers(
	ctx context.Context, base *corev1.Pod, d demand, have podCount, existing map[string]*corev1.Pod,
) {
	for n := 0; d.needsMore(have); n++ {
		name := fmt.Sprintf("%s-%s-%d", p.name, base.Labels[api.LabelRole], n)
		if existing[name] != nil {
			continue
		}
		pod := base.DeepCopy()
		pod.Name = name
		p.avoidRevoked(pod) // not in base, whose revision would then replace all other workers
		p.create(ctx, pod)
		have.total++
		have.working++
	}
}

// currentPods returns the pods that were made from base and have not ended, those with a Kubernetes node first.
func (p *poolPass) currentPods(base *corev1.Pod) (pods []*corev1.Pod) {
	for _, pod := range p.unneeded {
		madeFromBase := pod.Labels[api.LabelRole] == base.Labels[api.LabelRole] &&
			pod.Annotations[revision] == base.Annotations[revision]
		if madeFromBase && active(pod) {
			pods = append(pods, pod)
		}
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(cmp.Compare(b.Spec.NodeName, a.Spec.NodeName), cmp.Compare(a.Name, b.Name))
	})
	return pods
}
