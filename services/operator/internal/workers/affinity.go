package workers

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// requireOfKubernetesNode adds requirements to the node affinity that the chart has given to a pod. The terms of that
// affinity are alternatives, so each of them gets the requirements.
func requireOfKubernetesNode(pod *corev1.Pod, more corev1.NodeSelectorTerm) {
	rules := cmp.Or(pod.Spec.Affinity.NodeAffinity, new(corev1.NodeAffinity))
	anywhere := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{}}}
	required := cmp.Or(rules.RequiredDuringSchedulingIgnoredDuringExecution, anywhere)
	for n := range required.NodeSelectorTerms {
		term := &required.NodeSelectorTerms[n]
		term.MatchExpressions = append(term.MatchExpressions, more.MatchExpressions...)
		term.MatchFields = append(term.MatchFields, more.MatchFields...)
	}
	rules.RequiredDuringSchedulingIgnoredDuringExecution = required
	pod.Spec.Affinity.NodeAffinity = rules
}

// byName selects or excludes one Kubernetes node.
func byName(operator corev1.NodeSelectorOperator, name string) corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
		{Key: metav1.ObjectNameField, Operator: operator, Values: []string{name}},
	}}
}

// avoidRevoked keeps a pod away from the servers that must get no token.
func (p *pass) avoidRevoked(pod *corev1.Pod) {
	for _, name := range p.snapshot.Workers.GetRevoked() {
		// Kubernetes would refuse the pod for some names of servers outside of the cluster.
		if len(validation.IsDNS1123Subdomain(name)) == 0 {
			requireOfKubernetesNode(pod, byName(corev1.NodeSelectorOpNotIn, name))
		}
	}
}

// beside selects the Kubernetes nodes that have a pod with these labels.
func beside(pod labels.Set) []corev1.PodAffinityTerm {
	return []corev1.PodAffinityTerm{
		{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: pod}},
	}
}

// onePerKubernetesNode keeps the workers of a role apart, also across pools, because a server has one certificate for
// each role.
func onePerKubernetesNode(pod *corev1.Pod) *corev1.Pod {
	sameRole := beside(labels.Set{api.LabelRole: pod.Labels[api.LabelRole]})
	rules := cmp.Or(pod.Spec.Affinity.PodAntiAffinity, new(corev1.PodAntiAffinity))
	rules.RequiredDuringSchedulingIgnoredDuringExecution = append(
		rules.RequiredDuringSchedulingIgnoredDuringExecution, sameRole...)
	pod.Spec.Affinity.PodAntiAffinity = rules
	return pod
}
