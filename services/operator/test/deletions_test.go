//go:build kubernetes

package test

import (
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// testDeletions deletes everything but keys and claims, with Kubernetes' own controllers. It ends the world.
func testDeletions(w *world) {
	t := w.t
	user, err := w.env.AddUser(envtest.User{
		Name: "system:serviceaccount:kube-system:namespace-controller", Groups: []string{"system:masters"},
	}, nil)
	require.NoError(t, err)
	kubeconfig, err := user.KubeConfig()
	require.NoError(t, err)
	w.start("kube-controller-manager", "--kubeconfig", w.file("controllers", kubeconfig),
		"--leader-elect=false", "--secure-port=0", "--controllers=namespace,garbagecollector")

	var all []*api.Identity
	for _, policy := range []metav1.DeletionPropagation{
		metav1.DeletePropagationOrphan, metav1.DeletePropagationForeground, metav1.DeletePropagationBackground,
	} {
		set := newSet(strings.ToLower(string(policy)), 1)
		i := newIdentity(set.Name + "-0")
		w.create(set)
		w.awaitReason(i, api.Ready)
		require.NoError(t, w.Delete(t.Context(), set, client.PropagationPolicy(policy)))
		w.awaitGone(set)
		all = append(all, i)
		if policy != metav1.DeletePropagationOrphan {
			w.awaitGone(i)
		}
	}
	require.Zero(t, w.count(retired, all[0].Status.ID), "an orphan is not retired")

	claim := newClaim("rack-a")
	w.create(claim)
	w.remove(newPool())
	definition := &metav1.PartialObjectMetadata{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition"},
		ObjectMeta: metav1.ObjectMeta{Name: "identities.smeshery.io"},
	}
	w.remove(definition)
	w.awaitGone(definition)
	w.run("helm", "uninstall", release, "--kubeconfig", w.kubeconfig, "--namespace", namespace)
	for _, name := range []string{workerNamespace, keyNamespace} {
		space := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
		w.remove(space)
		w.await(space, func() bool {
			return strings.Contains(fmt.Sprint(space.Status.Conditions), "not deleted with their namespace")
		})
	}

	kept := []client.Object{claim}
	for _, i := range all {
		require.Equal(t, 1, w.count(retired, i.Status.ID), i.Name)
		kept = append(kept, w.identitySecret(i.KeySecret()), w.identitySecret(i.RecordsSecret()))
	}
	for _, o := range kept {
		w.await(o, func() bool { return o.GetDeletionTimestamp() == nil })
		w.remove(o) // people can
	}
}
