package identity

import (
	"context"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// claim creates the identity's claim. It replaces none that had data: its volume may still exist.
func (r *reconciler) claim(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	var claim corev1.PersistentVolumeClaim
	err := r.Get(ctx, r.Key(i.Claim()), &claim)
	missing := apierrors.IsNotFound(err)
	switch {
	case missing && !s.Identities[i.Status.ID].Begun:
		return client.IgnoreAlreadyExists(r.Create(ctx, newClaim(i, s.Status.GetUnitBytes())))
	case missing, claim.DeletionTimestamp != nil, claim.Status.Phase == corev1.ClaimLost:
		return cluster.Problem("VolumeLost", "the claim %s or its volume was deleted; "+
			"create a claim of that name with the PoST data, or an empty one to initialize again", i.Claim())
	}
	return err
}

func newClaim(i *api.Identity, unitBytes uint64) *corev1.PersistentVolumeClaim {
	labels := int64(i.Spec.Units) * int64(unitBytes)
	// By default ext4 reserves 5 % for root, and uses 2 % itself.
	mebibytes := (labels+labels/12)>>20 + 64
	meta := retained(i, client.ObjectKey{Namespace: i.Namespace, Name: i.Claim()})
	meta.Annotations = map[string]string{api.Units: strconv.Itoa(int(i.Spec.Units))}
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: meta,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{i.Spec.Volume.AccessMode},
			StorageClassName: i.Spec.Volume.StorageClass,
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{
					corev1.ResourceStorage: *resource.NewQuantity(mebibytes<<20, resource.BinarySI),
				},
			},
		},
	}
}
