//go:build kubernetes

package test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const credentials = release + "-credentials"

// It needs only the API server and the chart.
func TestPermissions(t *testing.T) {
	w := newCluster(t)
	operator, err := client.New(w.operatorUser().Config(), client.Options{})
	require.NoError(t, err)
	for name, test := range map[string]func(*testing.T, *world, client.Client){
		"Commands": testCommands, "DeviceClaims": testDeviceClaims,
		"Secrets": testSecrets, "Pods": testPods, "Claims": testClaims, "KubernetesNodes": testKubernetesNodes,
	} {
		t.Run(name, func(t *testing.T) { test(t, w, operator) })
	}
}

// denied waits for an admission policy, which the API server loads a moment after the install.
func denied(t *testing.T, reason string, request func() error) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) { require.ErrorContains(c, request(), reason) }, patience, tick)
}

func testSecrets(t *testing.T, w *world, operator client.Client) {
	ctx, own := t.Context(), &corev1.Secret{ObjectMeta: inKeys("a-key")}
	for name, err := range map[string]error{
		"get":      operator.Get(ctx, key(credentials), new(corev1.Secret)),
		"list":     operator.List(ctx, new(corev1.SecretList), client.InNamespace(namespace)),
		"list all": operator.List(ctx, new(corev1.SecretList)),
		"update":   operator.Update(ctx, w.secret(credentials)),
		"create":   operator.Create(ctx, &corev1.Secret{ObjectMeta: named("token")}),
		"delete":   operator.Delete(ctx, own),
	} {
		require.True(t, apierrors.IsForbidden(err), "%s: %v", name, err)
	}
	token := &corev1.Secret{ObjectMeta: inWorkers("token"), Type: corev1.SecretTypeServiceAccountToken}
	token.Annotations = map[string]string{corev1.ServiceAccountNameKey: "default"}
	denied(t, "must be Opaque", func() error { return operator.Create(ctx, token, client.DryRunAll) })
	require.NoError(t, operator.Create(ctx, own))
	var all corev1.SecretList
	require.NoError(t, operator.List(ctx, &all, client.InNamespace(keyNamespace)))
	require.Len(t, all.Items, 1)
}

func testPods(t *testing.T, w *world, operator client.Client) {
	template := &corev1.PodTemplate{ObjectMeta: inWorkers(release + "-storage-workers")}
	require.NoError(t, w.Get(t.Context(), client.ObjectKeyFromObject(template), template))
	create := func(change func(*corev1.Pod)) error {
		own := template.Template.DeepCopy()
		pod := &corev1.Pod{ObjectMeta: inWorkers("a-worker"), Spec: own.Spec}
		pod.Labels = own.Labels
		change(pod)
		return operator.Create(t.Context(), pod, client.DryRunAll)
	}
	mount := func(source corev1.VolumeSource) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: "more", VolumeSource: source})
		}
	}
	host := func(path string) func(*corev1.Pod) {
		return mount(corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: path}})
	}
	type security = corev1.SecurityContext
	initWith := func(change func(*security)) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			changed := p.Spec.Containers[0].SecurityContext.DeepCopy()
			change(changed)
			p.Spec.InitContainers = []corev1.Container{{Name: "first", Image: "any", SecurityContext: changed}}
		}
	}
	for reason, changes := range map[string][]func(*corev1.Pod){
		"cannot create resource":   {func(p *corev1.Pod) { p.Namespace = namespace }},
		"operator.hostDirectories": {host("/"), host(w.dir), host(w.diskRoot() + "/d1/link"), host(w.diskRoot() + "2")},
		"kinds of volumes": {
			mount(corev1.VolumeSource{Projected: new(corev1.ProjectedVolumeSource)}),
			mount(corev1.VolumeSource{CSI: &corev1.CSIVolumeSource{Driver: "any"}}),
		},
		"with their host": {
			func(p *corev1.Pod) { p.Spec.HostPID = true },
			func(p *corev1.Pod) { p.Spec.HostNetwork = true },
			func(p *corev1.Pod) { p.Spec.Containers[0].Ports[0].HostPort = 22 },
		},
		"as root": {
			func(p *corev1.Pod) { p.Spec.SecurityContext.RunAsUser = new(int64(0)) },
			initWith(func(s *security) { s.RunAsNonRoot = new(false) }),
		},
		"no privileges": {
			initWith(func(s *security) { *s = security{Privileged: new(true)} }),
			initWith(func(s *security) { s.Capabilities.Add = []corev1.Capability{"DAC_READ_SEARCH"} }),
		},
		"may not loosen": {
			initWith(func(s *security) { s.SeccompProfile = &corev1.SeccompProfile{Type: "Unconfined"} }),
			initWith(func(s *security) { s.SELinuxOptions = &corev1.SELinuxOptions{Type: "spc_t"} }),
		},
		"denied request": {func(p *corev1.Pod) { p.Spec.Containers[0].SecurityContext = nil }},
		"no service account": {
			func(p *corev1.Pod) { p.Spec.ServiceAccountName = "other" },
			func(p *corev1.Pod) { p.Spec.AutomountServiceAccountToken = nil },
		},
		"fsGroup": {func(p *corev1.Pod) { p.Spec.SecurityContext.FSGroup = new(int64(1)) }},
	} {
		for _, change := range changes {
			denied(t, reason, func() error { return create(change) })
		}
	}
	require.NoError(t, create(host(w.diskRoot())))
	require.NoError(t, create(func(p *corev1.Pod) {
		p.Spec.SecurityContext.SupplementalGroups = []int64{992}
		p.Spec.SecurityContext.SELinuxOptions = &corev1.SELinuxOptions{Type: "container_device_t", Level: "s0"}
	}))

	// The policy for pods would not see the operator as their creator.
	job := &batchv1.Job{ObjectMeta: inWorkers("job"), Spec: batchv1.JobSpec{Template: template.Template}}
	job.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	denied(t, "have no pods", func() error { return operator.Create(t.Context(), job.DeepCopy(), client.DryRunAll) })
}

func testClaims(t *testing.T, w *world, operator client.Client) {
	claim := newClaim("a-data")
	require.True(t, apierrors.IsForbidden(operator.Create(t.Context(), claim)))
	require.NoError(t, w.Create(t.Context(), claim))
	require.True(t, apierrors.IsForbidden(operator.Delete(t.Context(), claim)))
}

func testKubernetesNodes(t *testing.T, w *world, operator client.Client) {
	m := kubernetesNode("m", 1, 0)
	require.NoError(t, w.Create(t.Context(), m))
	for _, change := range []string{
		`"spec": {"unschedulable": true}`, `"metadata": {"annotations": {"a": "b"}}`,
		`"metadata": {"labels": {"a": "b"}}`, `"metadata": {"labels": {"kubernetes.io/hostname": null}}`,
	} {
		denied(t, "only its own labels", func() error {
			return operator.Patch(t.Context(), m, merge("{%s}", change), client.DryRunAll)
		})
	}
	require.NoError(t,
		operator.Patch(t.Context(), m, merge(`{"metadata": {"labels": {"a.farm.opencl.smeshery.io/tested": "1"}}}`)))
}
