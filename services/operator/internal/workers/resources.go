package workers

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// withLimitsOf returns the resources of a spec, with the chart's limits where the spec has none. A quota refuses a pod
// without them.
func withLimitsOf(chart corev1.ResourceRequirements, spec *corev1.ResourceRequirements) corev1.ResourceRequirements {
	merged := *spec.DeepCopy()
	for name, limit := range chart.Limits {
		if _, hasLimit := merged.Limits[name]; hasLimit {
			continue
		}
		request, hasRequest := merged.Requests[name]
		if request.Cmp(limit) > 0 {
			limit = request
		}
		setAmount(&merged.Limits, name, limit)
		// Without a request, Kubernetes would reserve the whole limit.
		chartRequest, chartHasRequest := chart.Requests[name]
		if !hasRequest && chartHasRequest {
			setAmount(&merged.Requests, name, chartRequest)
		}
	}
	return merged
}

func setAmount(list *corev1.ResourceList, name corev1.ResourceName, amount resource.Quantity) {
	if *list == nil {
		*list = make(corev1.ResourceList)
	}
	(*list)[name] = amount
}

// oneShotResources returns the resources of a pod that must fit beside a worker. It has the worker's devices, and
// names what a quota may require: the worker's limits of CPU and memory, and small requests.
func oneShotResources(worker *corev1.Pod) corev1.ResourceRequirements {
	requests := corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("1m"),
		corev1.ResourceMemory: resource.MustParse("16Mi"),
	}
	limits := deviceResources(worker)
	for name := range requests {
		if limit, found := worker.Spec.Containers[0].Resources.Limits[name]; found {
			limits[name] = limit
		}
	}
	return corev1.ResourceRequirements{Requests: requests, Limits: limits}
}

// deviceResources returns the resources of device plugins that a pod needs.
func deviceResources(pod *corev1.Pod) corev1.ResourceList {
	found := make(corev1.ResourceList)
	for name, amount := range pod.Spec.Containers[0].Resources.Limits {
		if strings.Contains(string(name), "/") {
			found[name] = amount
		}
	}
	return found
}
