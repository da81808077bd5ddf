package workers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// labelsPerWorker is the least work for which a GPU worker starts: 256 MiB, or about a minute of a fast card.
const labelsPerWorker = 1 << 24

// runGPUWorkers runs a GPU worker for each labelsPerWorker that are left to compute, as far as the spec allows. The
// scheduler decides where they fit. It returns why a worker fails, or why none is ready for the work.
func (p *poolPass) runGPUWorkers(ctx context.Context) error {
	spec := p.pool.Spec.GPU
	if spec == nil {
		_, err := p.cleanUp(ctx)
		return err
	}
	base, err := p.gpuWorker(ctx)
	if err != nil {
		return err
	}
	workers := p.currentPods(base)
	avoided, err := p.recordSelfTests(ctx, base, workers)
	if err != nil {
		return err
	}
	// A worker stays until its Kubernetes node has the label, so that the scheduler puts no substitute there.
	workers = slices.DeleteFunc(workers, func(pod *corev1.Pod) bool { return avoided[pod.Spec.NodeName] != nil })

	labelsLeft := p.snapshot.Work.GetLabelsToInitialize()
	needed := int(min((labelsLeft+labelsPerWorker-1)/labelsPerWorker, uint64(spec.MaxWorkers)))
	if needed == 0 {
		return nil
	}
	limits := demand{needed: needed, most: int(spec.MaxWorkers), mostPending: max(1, int(spec.MaxPendingWorkers))}
	workers = p.scale(ctx, base, limits, workers)
	if slices.ContainsFunc(workers, isUnschedulable) {
		p.retryFailed(ctx, avoided)
	}
	return p.describeGPUWorkers(workers)
}

// gpuWorker returns the pod of a GPU worker, without a name.
func (p *poolPass) gpuWorker(ctx context.Context) (*corev1.Pod, error) {
	spec := p.pool.Spec.GPU
	pod, err := p.template(ctx, roleGPU, &spec.Scheduling)
	if err != nil {
		return nil, err
	}
	c := &pod.Spec.Containers[0]
	c.Image = cmp.Or(spec.Image, c.Image)
	if bytes := spec.MinMemory.Value(); bytes > 0 {
		addArgs(pod, fmt.Sprint("--min-memory=", bytes))
	}
	requireOfKubernetesNode(pod, p.notFailed())
	return withRevision(onePerKubernetesNode(pod)), nil
}

// describeGPUWorkers counts the workers in the status, and returns their problem. While a worker is ready, it is no
// problem that others are pending.
func (p *poolPass) describeGPUWorkers(workers []*corev1.Pod) error {
	status := &p.pool.Status
	var failure, testing, waiting error
	for _, pod := range workers {
		failure = cmp.Or(failure, p.failure(pod))
		switch {
		case ready(pod):
			status.GPUWorkers++
		case pod.Spec.NodeName != "":
			testing = cmp.Or(testing, cluster.Progress(reasonProbing, "pod %s starts on %s, and tests its devices",
				pod.Name, pod.Spec.NodeName))
		default:
			status.PendingGPUWorkers++
			waiting = cmp.Or(waiting, p.whyPending(pod))
		}
	}
	if failure != nil || status.GPUWorkers > 0 {
		return failure
	}
	return cmp.Or(testing, waiting, cluster.Progress(reasonStarting, "no GPU worker is scheduled yet"))
}

// whyPending returns the requirement that no Kubernetes node meets; nil until the scheduler has tried the pod.
func (p *poolPass) whyPending(pod *corev1.Pod) error {
	if !isUnschedulable(pod) {
		return nil
	}
	// The scheduler's further sentences are about resource claims and preemption.
	verdict, _, _ := strings.Cut(condition(pod, corev1.PodScheduled).Message, ". ")
	why := fmt.Sprintf("Pod %s needs %s. The scheduler says: %s",
		pod.Name, requirementsOf(pod), strings.TrimSuffix(verdict, "."))
	if status := &p.pool.Status; status.FailedKubernetesNodes > 0 {
		return cluster.Problem("NoDevice", "GPU workers avoid the Kubernetes nodes on which one has failed (%d), "+
			"and fit on no other. The last failure was on %s. To try again at once: kubectl label nodes --all %s-. %s",
			status.FailedKubernetesNodes, status.LastGPUFailure, p.nodeLabel(labelResult), why)
	}
	describe := cluster.Progress // an autoscaler may be adding a Kubernetes node
	if p.overdue(pod, corev1.PodScheduled) {
		describe = cluster.Problem
	}
	return describe("NoKubernetesNode",
		"no Kubernetes node can run a GPU worker; add one, or correct spec.gpu. %s", why)
}

// requirementsOf names the values to which the scheduler's message refers.
func requirementsOf(pod *corev1.Pod) string {
	amounts := deviceResources(pod)
	maps.Copy(amounts, pod.Spec.Containers[0].Resources.Requests)
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(amounts)) {
		amount := amounts[name]
		parts = append(parts, fmt.Sprintf("%s=%s", name, &amount))
	}
	if selector := pod.Spec.NodeSelector; len(selector) > 0 {
		parts = append(parts, "the labels "+labels.Set(selector).String())
	}
	return cmp.Or(strings.Join(parts, ", "), "no resources")
}

// setGPUCondition sets the condition that the node's status shows. Unlike Ready, no other problem can hide it.
func (p *poolPass) setGPUCondition(problem error) {
	if p.pool.Spec.GPU == nil || p.snapshot.Work.GetLabelsToInitialize() == 0 {
		meta.RemoveStatusCondition(&p.pool.Status.Conditions, api.GPUAvailable)
		return
	}
	if p.pool.Status.GPUWorkers > 0 {
		problem = nil
	}
	cluster.Set(&p.pool, &p.pool.Status.Conditions, api.GPUAvailable, problem)
}
