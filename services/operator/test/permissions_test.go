//go:build kubernetes

package test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
		"Commands": testCommands,
		"Secrets":  testSecrets, "Pods": testPods, "Claims": testClaims, "KubernetesNodes": testKubernetesNodes,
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
	require.NoError(t, operator.Create(ctx, own))
	var all corev1.SecretList
	require.NoError(t, operator.List(ctx, &all, client.InNamespace(keyNamespace)))
	require.Len(t, all.Items, 1)
}

func testPods(t *testing.T, w *world, operator client.Client) {
	var template corev1.PodTemplate
	require.NoError(t, w.Get(t.Context(), key(release+"-storage-workers"), &template))
	create := func(change func(*corev1.Pod)) error {
		own := template.Template.DeepCopy()
		pod := &corev1.Pod{ObjectMeta: named("a-worker"), Spec: own.Spec}
		pod.Labels = own.Labels
		change(pod)
		return operator.Create(t.Context(), pod, client.DryRunAll)
	}
	mount := func(source corev1.VolumeSource) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: "more", VolumeSource: source})
		}
	}
	claim := func(name string) func(*corev1.Pod) {
		return mount(corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name},
		})
	}
	project := func(source corev1.VolumeProjection) func(*corev1.Pod) {
		return mount(corev1.VolumeSource{
			Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{source}},
		})
	}
	logins := corev1.LocalObjectReference{Name: credentials}
	variable := []corev1.EnvVar{{Name: "A", ValueFrom: &corev1.EnvVarSource{
		SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: logins, Key: "seed"},
	}}}
	for reason, changes := range map[string][]func(*corev1.Pod){
		"may mount only": {
			claim(release + "-keys"), mount(corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "a"}}),
			project(corev1.VolumeProjection{Secret: &corev1.SecretProjection{LocalObjectReference: logins}}),
			project(corev1.VolumeProjection{Secret: &corev1.SecretProjection{
				LocalObjectReference: logins, Items: []corev1.KeyToPath{{Key: "seed", Path: "seed"}},
			}}),
			mount(corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: logins}}),
			project(corev1.VolumeProjection{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Path: "a"}}),
		},
		"no variables from Secrets": {
			func(p *corev1.Pod) { p.Spec.Containers[0].Env = variable },
			func(p *corev1.Pod) {
				p.Spec.InitContainers = []corev1.Container{{
					Name: "first", Image: "any", Env: variable, SecurityContext: p.Spec.Containers[0].SecurityContext,
				}}
			},
			func(p *corev1.Pod) {
				p.Spec.Containers[0].EnvFrom = []corev1.EnvFromSource{
					{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: logins}},
				}
			},
		},
		"no service account": {
			func(p *corev1.Pod) { p.Spec.ServiceAccountName = release + "-operator" },
			func(p *corev1.Pod) { p.Spec.AutomountServiceAccountToken = nil },
		},
		"fsGroup": {func(p *corev1.Pod) { p.Spec.SecurityContext.FSGroup = new(int64(1)) }},
		"labels of workers": {
			func(p *corev1.Pod) { p.Labels["app.kubernetes.io/component"] = "postgres" },
			func(p *corev1.Pod) { p.Labels["cnpg.io/cluster"] = "db" },
		},
	} {
		for _, change := range changes {
			denied(t, reason, func() error { return create(change) })
		}
	}
	require.NoError(t, create(claim("a-data")))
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
		operator.Patch(t.Context(), m, merge(`{"metadata": {"labels": {"a.farm.opencl.smeshery.io/devices": "1"}}}`)))
}
