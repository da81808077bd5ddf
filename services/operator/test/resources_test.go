//go:build kubernetes

package test

import (
	"fmt"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const (
	patience = 150 * time.Second // more than two epochs
	tick     = 200 * time.Millisecond
)

var spec = api.IdentitySpec{Release: release, Units: 2}

func newIdentity(name string) *api.Identity {
	return &api.Identity{ObjectMeta: named(name), Spec: spec}
}

func newSet(name string, replicas int32) *api.IdentitySet {
	return &api.IdentitySet{ObjectMeta: named(name), Spec: api.IdentitySetSpec{Replicas: replicas, IdentitySpec: spec}}
}

func newPool() *api.WorkerPool {
	return &api.WorkerPool{
		ObjectMeta: named("pool"), Spec: api.WorkerPoolSpec{Release: release, K2Pow: &api.K2PowWorkers{Workers: 1}},
	}
}

// newStoragePool returns a pool for the Kubernetes node of the same name, with the claims NAME-DISK.
func newStoragePool(name string, disks ...string) *api.StoragePool {
	s := &api.StoragePool{ObjectMeta: named(name), Spec: api.StoragePoolSpec{Release: release}}
	s.Spec.NodeSelector = map[string]string{corev1.LabelHostname: name}
	for _, disk := range disks {
		s.Spec.Claims = append(s.Spec.Claims, api.Claim{Name: name + "-" + disk})
	}
	return s
}

func newClaim(name string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: inWorkers(name), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources: corev1.VolumeResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
		},
	}}
}

// await reads an object again until done reports true.
func (w *world) await(o client.Object, done func() bool) {
	w.t.Helper()
	require.EventuallyWithT(w.t, func(c *assert.CollectT) {
		require.NoError(c, w.Get(w.t.Context(), client.ObjectKeyFromObject(o), o))
		o.SetManagedFields(nil)
		require.True(c, done(), "%+v", o)
	}, patience, tick)
}

// awaitReason returns the message of the condition Ready.
func (w *world) awaitReason(o client.Object, reason string) string {
	w.t.Helper()
	var c *metav1.Condition
	w.await(o, func() bool {
		switch o := o.(type) {
		case *api.Identity:
			c = meta.FindStatusCondition(o.Status.Conditions, api.Ready)
		case *api.IdentitySet:
			c = meta.FindStatusCondition(o.Status.Conditions, api.Ready)
		case *api.StoragePool:
			c = meta.FindStatusCondition(o.Status.Conditions, api.Ready)
		case *api.WorkerPool:
			c = meta.FindStatusCondition(o.Status.Conditions, api.Ready)
		}
		return c != nil && c.Reason == reason && c.ObservedGeneration == o.GetGeneration()
	})
	return c.Message
}

func (w *world) awaitGone(o client.Object) {
	w.t.Helper()
	require.Eventually(w.t, func() bool {
		return apierrors.IsNotFound(w.Get(w.t.Context(), client.ObjectKeyFromObject(o), o))
	}, patience, tick)
}

func (w *world) awaitRows(n int, from string, args ...any) {
	w.t.Helper()
	require.Eventually(w.t, func() bool { return w.count(from, args...) == n }, patience, tick, from)
}

func (w *world) awaitEvent(name, reason string) {
	w.t.Helper()
	require.Eventually(w.t, func() bool {
		var events corev1.EventList
		return w.List(w.t.Context(), &events, client.MatchingFields{
			"involvedObject.name": name, "reason": reason,
		}) == nil && len(events.Items) > 0
	}, patience, tick)
}

func merge(format string, args ...any) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))
}

func (w *world) patch(o client.Object, format string, args ...any) {
	require.NoError(w.t, w.Patch(w.t.Context(), o, merge(format, args...)))
}

func (w *world) remove(o client.Object) { require.NoError(w.t, w.Delete(w.t.Context(), o)) }

func (w *world) secret(name string) *corev1.Secret {
	s := new(corev1.Secret)
	require.NoError(w.t, w.Get(w.t.Context(), key(name), s))
	return s
}

func (w *world) identitySecret(name string) *corev1.Secret {
	s := &corev1.Secret{ObjectMeta: inKeys(name)}
	require.NoError(w.t, w.Get(w.t.Context(), client.ObjectKeyFromObject(s), s))
	return s
}

// confirm does what the condition of an identity asks for.
func (w *world) confirm(i *api.Identity) {
	w.t.Helper()
	require.Contains(w.t, w.awaitReason(i, "KeyTransferRequired"), api.MovedTo)
	w.patch(w.identitySecret(i.KeySecret()), `{"metadata": {"annotations": {%q: %q}}}`, api.MovedTo, i.Status.Ticket)
	w.awaitReason(i, api.Ready)
}
