package workers

import (
	"context"
	"maps"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Labels of a Kubernetes node, with the result of a GPU worker's self-test there. Each pool has its own, because its
// image and runtime decide what a worker sees. They are labels so that the scheduler and autoscalers can read them.
const (
	labelResult   = "self-test" // passed or failed
	labelRevision = "revision"  // of the worker, and the Kubernetes node's boot
	labelTested   = "tested"    // seconds since 1970

	passed = "passed"
	failed = "failed"
)

// retryAfter is for Kubernetes nodes on which a worker has failed: drivers are often installed after the boot.
const retryAfter = 30 * time.Minute

func (p *poolPass) nodeLabel(name string) string {
	return p.name + "." + p.Namespace + ".opencl.smeshery.io/" + name
}

// notFailed also selects a Kubernetes node without labels, such as the one that an autoscaler would add.
func (p *poolPass) notFailed() corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: p.nodeLabel(labelResult), Operator: corev1.NodeSelectorOpNotIn, Values: []string{failed}},
	}}
}

// recordSelfTests labels the Kubernetes nodes on which a worker has become ready or keeps crashing, and counts them in
// the status. It removes the labels that are from another revision, or from before a reboot. It returns the Kubernetes
// nodes that were labelled as failed before this pass, by name.
func (p *poolPass) recordSelfTests(
	ctx context.Context, base *corev1.Pod, workers []*corev1.Pod,
) (map[string]*corev1.Node, error) {
	var all corev1.NodeList
	if err := p.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	workerOn := make(map[string]*corev1.Pod, len(workers))
	for _, pod := range workers {
		workerOn[pod.Spec.NodeName] = pod
	}
	status := &p.pool.Status
	avoided := make(map[string]*corev1.Node)
	for n := range all.Items {
		kubeNode := &all.Items[n]
		current := hash(base.Annotations[revision], kubeNode.Status.NodeInfo.BootID)
		result := kubeNode.Labels[p.nodeLabel(labelResult)]
		if kubeNode.Labels[p.nodeLabel(labelRevision)] != current {
			result = ""
		}
		switch result {
		case failed:
			avoided[kubeNode.Name] = kubeNode
			status.FailedKubernetesNodes++
			continue
		case passed:
			status.KubernetesNodes++
		}
		p.recordSelfTest(ctx, kubeNode, workerOn[kubeNode.Name], result, current)
	}
	return avoided, nil
}

// recordSelfTest updates the labels of one Kubernetes node. known is their valid result, and pod may be nil.
func (p *poolPass) recordSelfTest(ctx context.Context, kubeNode *corev1.Node, pod *corev1.Pod, known, current string) {
	result := known
	switch {
	case pod == nil:
	case ready(pod):
		result = passed
	case crash(pod) != "":
		result = failed
		p.pool.Status.LastGPUFailure = kubeNode.Name + ": " + crash(pod)
		p.Events.Eventf(&p.pool, pod, corev1.EventTypeWarning, "SelfTestFailed", "SelfTest",
			"%s", p.pool.Status.LastGPUFailure)
	}
	if result == "" {
		p.removeLabels(ctx, kubeNode)
	} else if result != known {
		p.setLabels(ctx, kubeNode, map[string]string{
			labelResult: result, labelRevision: current, labelTested: strconv.FormatInt(p.now.Unix(), 10),
		})
	}
}

// retryFailed lets the scheduler use the Kubernetes nodes again whose failure is old enough.
func (p *poolPass) retryFailed(ctx context.Context, avoided map[string]*corev1.Node) {
	for _, kubeNode := range avoided {
		tested, _ := strconv.ParseInt(kubeNode.Labels[p.nodeLabel(labelTested)], 10, 64) // without a time it is old
		if p.now.Sub(time.Unix(tested, 0)) >= retryAfter {
			p.removeLabels(ctx, kubeNode)
		}
	}
}

func (p *poolPass) isOwnLabel(key, _ string) bool { return strings.HasPrefix(key, p.nodeLabel("")) }

// removeLabels removes the pool's labels from a Kubernetes node, and reports whether it had any.
func (p *poolPass) removeLabels(ctx context.Context, kubeNode *corev1.Node) bool {
	for key, value := range kubeNode.Labels {
		if p.isOwnLabel(key, value) {
			p.setLabels(ctx, kubeNode, nil)
			return true
		}
	}
	return false
}

// setLabels replaces the pool's labels of a Kubernetes node.
func (p *poolPass) setLabels(ctx context.Context, kubeNode *corev1.Node, values map[string]string) {
	p.writes.Go(func() error {
		changed := kubeNode.DeepCopy()
		maps.DeleteFunc(changed.Labels, p.isOwnLabel)
		for name, value := range values {
			metav1.SetMetaDataLabel(&changed.ObjectMeta, p.nodeLabel(name), value)
		}
		return client.IgnoreNotFound(p.Patch(ctx, changed, client.MergeFrom(kubeNode)))
	})
}

// cleanUp removes the pool's labels from the Kubernetes nodes.
func (p *poolPass) cleanUp(ctx context.Context) (found bool, err error) {
	var all corev1.NodeList
	err = p.List(ctx, &all, client.UnsafeDisableDeepCopy)
	for n := range all.Items {
		if p.removeLabels(ctx, &all.Items[n]) {
			found = true
		}
	}
	return found, err
}
