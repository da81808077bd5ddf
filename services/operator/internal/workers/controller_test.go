package workers

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// world runs the passes of one resource on objects in memory, at a time that the test sets.
type world struct {
	*reconciler
	t        *testing.T
	resource client.Object
	now      time.Time
	snapshot node.Snapshot
	inviter  inviter
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "farm", Name: name} }

func inWorkers(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "workers", Name: name}
}

var token = corev1.Volume{Name: tokenName, VolumeSource: corev1.VolumeSource{Secret: new(corev1.SecretVolumeSource)}}

func newWorld(t *testing.T, k kind, resource client.Object, others ...client.Object) *world {
	w := &world{t: t, resource: resource, now: time.Unix(1e9, 0), snapshot: node.Snapshot{Work: new(pb.Work)}}
	w.snapshot.Workers = new(pb.ListWorkersResponse)
	w.snapshot.Actions = &w.inviter
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	require.NoError(t, batchv1.AddToScheme(scheme))
	require.NoError(t, policyv1.AddToScheme(scheme))
	api.AddToScheme(scheme)
	for _, role := range []string{roleStorage, roleGPU, roleK2Pow} {
		others = append(others, &corev1.PodTemplate{
			ObjectMeta: inWorkers("prefix-" + role + "-workers"),
			Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				SecurityContext: &corev1.PodSecurityContext{RunAsNonRoot: new(true)},
				Volumes:         []corev1.Volume{token},
				Containers: []corev1.Container{
					{SecurityContext: &corev1.SecurityContext{Capabilities: new(corev1.Capabilities)}},
				},
			}},
		})
	}
	create := func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
		o.SetCreationTimestamp(metav1.NewTime(w.now))
		o.SetUID(types.UID(rand.Text()))
		return c.Create(ctx, o, options...)
	}
	w.reconciler = &reconciler{kind: k, Client: &cluster.Client{
		Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(append(others, resource)...).
			WithStatusSubresource(resource).WithInterceptorFuncs(interceptor.Funcs{Create: create}).Build(),
		Events: new(events.FakeRecorder), Namespace: "farm", Release: "node", NamePrefix: "prefix",
		WorkerNamespace: "workers",
	}}
	return w
}

// run makes enough passes to replace a pod, and expects the reason of Ready and the pods by role.
func (w *world) run(reason string, roles ...string) {
	w.t.Helper()
	var own owner
	for range 3 {
		p := &pass{reconciler: w.reconciler, name: w.resource.GetName(), now: w.now, snapshot: &w.snapshot}
		_, err := p.reconcile(w.t.Context())
		require.NoError(w.t, err)
		w.snapshot.Workers.Enrollments = slices.Clone(w.inviter.invited)
		own = w.begin(p)
	}
	o, _, conditions := own.fields()
	for _, into := range []client.Object{o, w.resource} {
		require.NoError(w.t, w.Get(w.t.Context(), w.Key(w.resource.GetName()), into))
	}
	require.Equal(w.t, reason, meta.FindStatusCondition(*conditions, api.Ready).Reason, "%v", conditions)
	var found []string
	for _, pod := range w.pods("") {
		found = append(found, pod.Labels[api.LabelRole])
	}
	require.ElementsMatch(w.t, roles, found)
}

// pods returns the pods of a role, or all.
func (w *world) pods(role string) []corev1.Pod {
	var all corev1.PodList
	require.NoError(w.t, w.List(w.t.Context(), &all))
	return slices.DeleteFunc(all.Items, func(p corev1.Pod) bool {
		return role != "" && p.Labels[api.LabelRole] != role
	})
}

// report schedules a pod, and gives it a status with one condition.
func (w *world) report(pod corev1.Pod, phase corev1.PodPhase, kind corev1.PodConditionType, holds bool) {
	pod.Spec.NodeName = cmp.Or(pod.Labels[api.LabelStorageWorker], "m")
	require.NoError(w.t, w.Update(w.t.Context(), &pod))
	c := corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.now)}
	if holds {
		c.Status = corev1.ConditionTrue
	}
	pod.Status = corev1.PodStatus{Phase: phase, Conditions: []corev1.PodCondition{c}}
	require.NoError(w.t, w.Status().Update(w.t.Context(), &pod))
}

func (w *world) start(role string) {
	for _, pod := range w.pods(role) {
		w.report(pod, corev1.PodRunning, corev1.PodReady, true)
	}
}

func (w *world) update(o client.Object) { require.NoError(w.t, w.Update(w.t.Context(), o)) }
