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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/pkg/post"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// avoids is an annotation with a hash of the servers that were revoked when a pod was created.
const avoids = "smeshery.io/avoids"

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
		Conditions:     p.pool.Status.Conditions,
		LastGPUFailure: p.pool.Status.LastGPUFailure,
		ToInitialize:   rounded(p.snapshot.Work.GetLabelsToInitialize() * post.LabelSize),
	}
	gpu := p.runGPUWorkers(ctx)
	k2pow := p.runK2PowWorkers(ctx)
	writes := cmp.Or(p.apply(ctx), p.enroll(ctx))
	p.setGPUCondition(cmp.Or(writes, gpu))
	return cmp.Or(writes, p.nodeProblem(), k2pow, gpu)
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
	base = withRevision(onePerKubernetesNode(base))
	n := int(spec.Workers)
	return p.describeK2PowWorkers(p.scale(ctx, base, demand{needed: n, most: n, mostPending: n}, p.currentPods(base)))
}

// describeK2PowWorkers counts the workers that run. It returns a problem if one fails, or if none is scheduled.
func (p *poolPass) describeK2PowWorkers(workers []*corev1.Pod) (problem error) {
	for i, pod := range workers {
		if i == 0 { // scheduled pods come first, so if this pod has no Kubernetes node, none has
			problem = p.unschedulable(pod)
		}
		failure := p.failure(pod)
		problem = cmp.Or(problem, failure)
		// A worker can finish a small task before the kubelet has probed whether it is ready.
		if failure == nil && pod.Status.Phase == corev1.PodRunning {
			p.pool.Status.K2PowWorkers++
		}
	}
	return problem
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

// demand is in workers: how many there is work for, the limit, and how many may be without a Kubernetes node.
type demand struct{ needed, most, mostPending int }

// podCount counts the pods that a pass has kept or created.
type podCount struct{ total, failing, ready, pending int }

// needsMore reports whether there is work for another worker, within the limits. So a worker that fails gets a
// substitute. Until one is ready, only a few do: a wrong image must not make an autoscaler add server after server.
func (d demand) needsMore(have podCount) bool {
	isHopeless := have.ready == 0 && have.failing > d.mostPending
	isWithinLimits := have.total < d.most && have.pending < d.mostPending
	return have.total-have.failing < d.needed && isWithinLimits && !isHopeless
}

// keeps reports whether an existing pod stays. A worker that has a Kubernetes node stays until there is no work at all,
// because stopping workers one by one would only delay the end.
func (d demand) keeps(pod *corev1.Pod, have podCount) bool {
	if pod.Spec.NodeName != "" {
		return have.total < d.most
	}
	return d.needsMore(have)
}

// scale keeps the current pods that the demand allows, and returns them. It creates pods like base for the rest.
func (p *poolPass) scale(ctx context.Context, base *corev1.Pod, d demand, current []*corev1.Pod) (kept []*corev1.Pod) {
	existing := maps.Clone(p.unneeded)
	var have podCount
	for _, pod := range current {
		if !d.keeps(pod, have) {
			break
		}
		p.keep(pod.Name)
		kept = append(kept, pod)
		have.total++
		switch {
		case pod.Spec.NodeName == "":
			have.pending++
		case p.failure(pod) != nil:
			have.failing++
		case ready(pod):
			have.ready++
		}
	}
	p.createWorkers(ctx, base, d, have, existing)
	return kept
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
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, avoids, p.revokedHash())
		p.create(ctx, pod)
		have.total++
		have.pending++
	}
}

func (p *poolPass) revokedHash() string {
	return hash(slices.Sorted(slices.Values(p.snapshot.Workers.GetRevoked())))
}

// currentPods returns the pods that were made from base and have not ended, those with a Kubernetes node first. It
// leaves out a pending pod if the revoked servers have changed, because that pod would avoid an admitted one for ever.
func (p *poolPass) currentPods(base *corev1.Pod) (pods []*corev1.Pod) {
	revoked := p.revokedHash()
	for _, pod := range p.unneeded {
		madeFromBase := pod.Labels[api.LabelRole] == base.Labels[api.LabelRole] &&
			pod.Annotations[revision] == base.Annotations[revision]
		isOutdated := pod.Spec.NodeName == "" && pod.Annotations[avoids] != revoked
		if madeFromBase && active(pod) && !isOutdated {
			pods = append(pods, pod)
		}
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(cmp.Compare(b.Spec.NodeName, a.Spec.NodeName), cmp.Compare(a.Name, b.Name))
	})
	return pods
}
