package workers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func cpuAndMemory(cpu, memory string) corev1.ResourceList {
	return corev1.ResourceList{"cpu": resource.MustParse(cpu), "memory": resource.MustParse(memory)}
}

var inRack1 = corev1.NodeSelectorRequirement{Key: "rack", Operator: corev1.NodeSelectorOpIn, Values: []string{"1"}}

// customize gives the template of a role what the values of the chart can add.
func (w *world) customize(role string) {
	var template corev1.PodTemplate
	require.NoError(w.t, w.Get(w.t.Context(), w.WorkerKey("prefix-"+role+"-workers"), &template))
	spec := &template.Template.Spec
	spec.RuntimeClassName = new("sandbox")
	spec.SecurityContext.SupplementalGroups = []int64{44}
	spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: "zone"}}
	spec.Affinity = &corev1.Affinity{
		NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{inRack1}}},
		}},
		PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: "zone"}},
		},
	}
	spec.Volumes = []corev1.Volume{
		token,
		{Name: "driver", VolumeSource: corev1.VolumeSource{ConfigMap: new(corev1.ConfigMapVolumeSource)}},
	}
	spec.Containers[0].Resources = corev1.ResourceRequirements{
		Requests: cpuAndMemory("500m", "1Gi"), Limits: cpuAndMemory("2", "4Gi"),
	}
	spec.Containers = append(spec.Containers, corev1.Container{Name: "sidecar"})
	w.update(&template)
}

// requireOneShot requires that a pod can start beside a customized worker, that a quota admits it, and that it ends.
func requireOneShot(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	require.Len(t, pod.Spec.Containers, 1)
	require.Equal(t, cpuAndMemory("1m", "16Mi"), pod.Spec.Containers[0].Resources.Requests)
	require.Equal(t, cpuAndMemory("2", "4Gi"), pod.Spec.Containers[0].Resources.Limits)
	require.Nil(t, pod.Spec.Affinity.PodAntiAffinity)
	require.Empty(t, pod.Spec.TopologySpreadConstraints)
	require.Nil(t, pod.Spec.Volumes[0].Secret)
	require.NotNil(t, pod.Spec.Volumes[1].ConfigMap)
}

func TestClaims_TrialsFitBesideTheWorker(t *testing.T) {
	w, _ := newRack(t, claimOf("a", corev1.ClaimBound), claimOf("b", corev1.ClaimBound))
	w.customize(roleStorage)
	w.run("Starting", roleStorage)
	w.report(w.pods(roleStorage)[0], corev1.PodPending, corev1.PodReadyToStartContainers, false)
	w.now = w.now.Add(startTimeout + time.Second)
	w.run("MountFailed", roleStorage, roleMount, roleMount)
	requireOneShot(t, &w.pods(roleMount)[0])
}

func TestWithLimitsOf(t *testing.T) {
	type resources = corev1.ResourceRequirements
	cpu := func(amount string) corev1.ResourceList { return corev1.ResourceList{"cpu": resource.MustParse(amount)} }
	unlimited := resources{Requests: cpuAndMemory("500m", "3Gi")}
	limited := resources{Requests: cpuAndMemory("500m", "3Gi"), Limits: cpuAndMemory("2", "4Gi")}
	for name, c := range map[string]struct{ chart, spec, expected resources }{
		"without limits, the spec decides alone": {
			unlimited, resources{Requests: cpu("5m")}, resources{Requests: cpu("5m")},
		},
		"a limit brings its request": {
			limited, resources{Requests: cpu("5m")},
			resources{Requests: cpuAndMemory("5m", "3Gi"), Limits: cpuAndMemory("2", "4Gi")},
		},
		"a larger request raises the limit": {
			limited, resources{Requests: cpuAndMemory("8", "1Gi")},
			resources{Requests: cpuAndMemory("8", "1Gi"), Limits: cpuAndMemory("8", "4Gi")},
		},
		"limits of the spec stay": {
			limited, resources{Limits: cpuAndMemory("100m", "1Gi")}, resources{Limits: cpuAndMemory("100m", "1Gi")},
		},
	} {
		actual := withLimitsOf(c.chart, &c.spec)
		require.Equal(t, c.expected.String(), actual.String(), name)
	}
}
