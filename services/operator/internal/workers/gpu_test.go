package workers

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const (
	ownLabels = "pool.farm.opencl.smeshery.io/"
	muchWork  = 1 << 36
	noFit     = "0/3 nodes are available: 3 Insufficient example.com/gpu. no new claims to deallocate, preemption"
)

// gpuWorld has a pool with GPU workers, and the Kubernetes nodes a, b and c.
type gpuWorld struct {
	*world
	pool *api.WorkerPool
}

func newGPUWorld(t *testing.T, spec *api.GPUWorkers, others ...client.Object) gpuWorld {
	pool := &api.WorkerPool{ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: "node", GPU: spec}}
	for _, name := range "abc" {
		others = append(others, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: string(name)}})
	}
	w := gpuWorld{newWorld(t, pools, pool, others...), pool}
	w.snapshot.Work.LabelsToInitialize = muchWork
	return w
}

// expect runs passes, and returns the message of Ready.
func (w gpuWorld) expect(reason string, workers int) string {
	w.t.Helper()
	w.run(reason, slices.Repeat([]string{roleGPU}, workers)...)
	return meta.FindStatusCondition(w.pool.Status.Conditions, api.Ready).Message
}

// podOn returns the worker of a Kubernetes node, or else a pending worker.
func (w gpuWorld) podOn(kubeNode string) corev1.Pod {
	pods := w.pods(roleGPU)
	n := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return pod.Spec.NodeName == kubeNode })
	if n < 0 {
		return w.podOn("")
	}
	return pods[n]
}

func (w gpuWorld) set(kubeNode string, kind corev1.PodConditionType, holds bool, c ...corev1.ContainerStatus) {
	pod := w.podOn(kubeNode)
	pod.Spec.NodeName = kubeNode
	w.update(&pod)
	state := corev1.PodCondition{
		Type: kind, Status: corev1.ConditionFalse, Message: noFit, LastTransitionTime: metav1.NewTime(w.now),
	}
	if holds {
		state.Status = corev1.ConditionTrue
	}
	pod.Status = corev1.PodStatus{Conditions: []corev1.PodCondition{state}, ContainerStatuses: c}
	require.NoError(w.t, w.Status().Update(w.t.Context(), &pod))
}

func (w gpuWorld) findNoPlace()           { w.set("", corev1.PodScheduled, false) }
func (w gpuWorld) passOn(kubeNode string) { w.set(kubeNode, corev1.PodReady, true) }

// exitOn lets a worker exit for the second time, after it has run for some time.
func (w gpuWorld) exitOn(kubeNode string, after time.Duration) {
	exit := &corev1.ContainerStateTerminated{
		ExitCode: 1, Reason: "Error", Message: "a line of the log\nsmeshery run: no OpenCL\ndevice\n",
		StartedAt: metav1.NewTime(w.now.Add(-after)), FinishedAt: metav1.NewTime(w.now),
	}
	w.set(kubeNode, corev1.PodReady, false,
		corev1.ContainerStatus{RestartCount: 1, State: corev1.ContainerState{Terminated: exit}})
}

func (w gpuWorld) kubernetesNode(name string) *corev1.Node {
	kubeNode := new(corev1.Node)
	require.NoError(w.t, w.Get(w.t.Context(), client.ObjectKey{Name: name}, kubeNode))
	return kubeNode
}

func (w gpuWorld) resultOn(name string) string {
	return w.kubernetesNode(name).Labels[ownLabels+labelResult]
}

func TestGPU_WorkersFollowTheWork(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 3, MaxPendingWorkers: 2})
	work := &w.snapshot.Work.LabelsToInitialize
	*work = 0
	w.expect(api.Ready, 0)
	*work = 1
	w.expect("Starting", 1)
	*work = muchWork
	w.expect("Starting", 2)
	require.Equal(t, "1Ti", w.pool.Status.ToInitialize.String())
	require.EqualValues(t, 2, w.pool.Status.PendingGPUWorkers)

	w.passOn("a")
	w.expect(api.Ready, 3)
	w.passOn("b")
	w.findNoPlace()
	w.expect(api.Ready, 3)
	*work = 1
	w.expect(api.Ready, 2) // those that run stay
	require.EqualValues(t, 2, w.pool.Status.GPUWorkers)

	w.pool.Spec.GPU.MaxWorkers = 1
	w.update(w.pool)
	w.expect(api.Ready, 1)
	*work = 0
	w.snapshot.Err = errors.New("no gateway")
	w.expect("NodeUnavailable", 1)
	w.snapshot.Err, w.snapshot.Status = nil, withoutNATS()
	w.expect("NodeUnavailable", 1)
	w.snapshot.Status = nil
	w.expect(api.Ready, 0)
	require.EqualValues(t, 2, w.pool.Status.KubernetesNodes)
	require.Nil(t, meta.FindStatusCondition(w.pool.Status.Conditions, api.GPUAvailable))
}

func TestGPU_StatusNamesTheRequirementThatNoKubernetesNodeMeets(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 256, Scheduling: api.Scheduling{
		NodeSelector: map[string]string{"rack": "1"},
		Resources: &corev1.ResourceRequirements{
			Limits: corev1.ResourceList{"example.com/gpu": resource.MustParse("8")},
		},
	}})
	w.expect("Starting", 1)
	require.True(t, shortageOf([]api.WorkerPool{*w.pool}).Starting)

	w.findNoPlace()
	message := w.expect("NoKubernetesNode", 1)
	require.Contains(t, message, "needs example.com/gpu=8, the labels rack=1")
	require.Regexp(t, `says: 0/3 nodes are available: 3 Insufficient example.com/gpu$`, message)
	short := *w.pool.DeepCopy()
	report := shortageOf([]api.WorkerPool{short})
	require.Equal(t, "workerpool/pool: "+message, report.Reason)
	require.False(t, report.Starting)

	w.passOn("a")
	w.expect(api.Ready, 2)
	require.Nil(t, shortageOf([]api.WorkerPool{short, *w.pool}), "another pool does the work")
	require.Contains(t, shortageOf(nil).Reason, "no WorkerPool")
}

func TestGPU_WorkerHasTimeForItsSelfTest(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 256})
	w.snapshot.Work.LabelsToInitialize = 1
	w.expect("Starting", 1)
	w.set("a", corev1.PodReady, false)
	w.expect("Probing", 1)
	w.now = w.now.Add(selfTestTimeout)
	w.expect("Probing", 1)
	require.Zero(t, w.pool.Status.GPUWorkers)
	require.Len(t, w.inviter.invited, 1)

	w.now = w.now.Add(time.Second)
	w.expect("WorkerFailed", 2)
}

func TestGPU_WorkersAvoidAKubernetesNodeWhereOneFails(t *testing.T) {
	for name, change := range map[string]func(gpuWorld){
		"time passes": func(w gpuWorld) { w.now = w.now.Add(retryAfter) },
		"it reboots": func(w gpuWorld) {
			kubeNode := w.kubernetesNode("a")
			kubeNode.Status.NodeInfo.BootID = "new"
			require.NoError(w.t, w.Status().Update(w.t.Context(), kubeNode))
		},
		"the image changes": func(w gpuWorld) {
			w.pool.Spec.GPU.Image = "with-driver"
			w.update(w.pool)
			w.expect("Starting", 1)
			w.findNoPlace()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 1})
			w.expect("Starting", 1)
			w.exitOn("a", time.Second)
			w.expect("Starting", 1)
			require.Equal(t, failed, w.resultOn("a"))
			allowed := w.podOn("").Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
			require.Equal(t, []corev1.NodeSelectorRequirement{
				{Key: ownLabels + labelResult, Operator: corev1.NodeSelectorOpNotIn, Values: []string{failed}},
			}, allowed.NodeSelectorTerms[0].MatchExpressions)

			w.findNoPlace()
			require.Contains(t, w.expect("NoDevice", 1), "on a: smeshery run: no OpenCL device (Error, exit code 1)")
			change(w)
			w.expect("NoKubernetesNode", 1)
			require.Empty(t, w.kubernetesNode("a").Labels)
		})
	}
}

func TestGPU_FaultAfterHoursIsNoFailedSelfTest(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 1})
	w.expect("Starting", 1)
	w.passOn("a")
	w.expect(api.Ready, 1)
	w.exitOn("a", time.Hour)
	w.expect("Probing", 1)
	require.Equal(t, passed, w.resultOn("a"))
}

func TestGPU_WrongImageDoesNotFillServerAfterServer(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 256})
	noImage := corev1.ContainerStatus{
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
	}
	w.expect("Starting", 1)
	w.set("a", corev1.PodReady, false, noImage)
	w.expect("WorkerFailed", 2)
	w.set("b", corev1.PodReady, false, noImage)
	w.expect("WorkerFailed", 2)
	w.passOn("b")
	w.expect("WorkerFailed", 3)
}

func TestGPU_PendingWorkerMayUseAnAdmittedServer(t *testing.T) {
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 256})
	excluded := func() []corev1.NodeSelectorRequirement {
		rules := w.podOn("").Spec.Affinity.NodeAffinity
		return rules.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields
	}
	w.snapshot.Workers.Revoked = []string{"a"}
	w.expect("Starting", 1)
	require.Len(t, excluded(), 1)
	w.snapshot.Workers.Revoked = nil
	w.expect("Starting", 1)
	require.Empty(t, excluded())
}

func TestGPU_RemovesTheProbesAndLabelsOfRelease040(t *testing.T) {
	probe := &corev1.Pod{ObjectMeta: inWorkers("pool-probe-1")}
	probe.Labels = map[string]string{api.LabelPool: "pool", api.LabelRole: "probe"}
	probed := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "old", Labels: map[string]string{
		ownLabels + "devices": "1", ownLabels + "memory-mib": "1024", ownLabels + "vendor": "pocl",
		ownLabels + "revision": "abc", ownLabels + "probed": "1", "rack": "1",
	}}}
	w := newGPUWorld(t, &api.GPUWorkers{MaxWorkers: 256}, probe, probed)
	w.snapshot.Work.LabelsToInitialize = 0
	w.expect(api.Ready, 0)
	require.Equal(t, map[string]string{"rack": "1"}, w.kubernetesNode("old").Labels)
}

func TestGPU_StoredClaimsMakeNoPod(t *testing.T) {
	spec := &api.GPUWorkers{MaxWorkers: 1}
	spec.Resources = &corev1.ResourceRequirements{Claims: []corev1.ResourceClaim{{Name: "gpu"}}}
	require.Contains(t, newGPUWorld(t, spec).expect("InvalidSpec", 0), "resources.claims")
}

func TestGPU_PodsHaveTheValuesOfTheChartAndThePool(t *testing.T) {
	spec := &api.GPUWorkers{MaxWorkers: 9, MinMemory: resource.MustParse("4Gi")}
	spec.SecurityContext = &api.SecurityContext{
		SupplementalGroups: []int64{992}, SELinuxOptions: &api.SELinuxOptions{Level: "s0"},
	}
	w := newGPUWorld(t, spec)
	w.customize(roleGPU)
	w.expect("Starting", 1)
	worker := w.podOn("").Spec
	require.Equal(t, []string{"--min-memory=4294967296"}, worker.Containers[0].Args)
	require.Equal(t, []int64{44, 992}, worker.SecurityContext.SupplementalGroups)
	require.Equal(t, &corev1.SELinuxOptions{Level: "s0"}, worker.SecurityContext.SELinuxOptions)
	require.Equal(t, new("sandbox"), worker.RuntimeClassName)
	require.Len(t, worker.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution, 2)
	terms := worker.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
	require.Len(t, terms, 1)
	require.Len(t, terms[0].MatchExpressions, 2)
	require.Contains(t, terms[0].MatchExpressions, inRack1)
}
