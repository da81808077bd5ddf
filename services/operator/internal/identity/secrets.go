package identity

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

var (
	errNoSecret = errors.New("does not exist")
	errNoKey    = errors.New(`has no valid entry "key"`)
)

// unownedMeta returns the metadata of an object that outlives its identity.
func unownedMeta(i *api.Identity, key client.ObjectKey) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: key.Namespace, Name: key.Name, Labels: map[string]string{api.LabelIdentity: i.Name},
		Annotations: keyfile.KeepAnnotations(),
	}
}

// identify returns the id in hex. It reads the Secret only until the key is imported.
func (r *reconciler) identify(ctx context.Context, i *api.Identity) (string, error) {
	if i.Status.ID != "" {
		return i.Status.ID, nil
	}
	key, _, err := r.readKey(ctx, i)
	if err != nil {
		return "", err
	}
	return key.NodeID().String(), nil
}

func (r *reconciler) readKey(
	ctx context.Context, i *api.Identity,
) (key signing.Key, annotations map[string]string, err error) {
	var secret corev1.Secret
	switch err := r.Get(ctx, r.SecretKey(i.KeySecret()), &secret); {
	case apierrors.IsNotFound(err):
		return key, nil, errNoSecret
	case err != nil:
		return key, nil, fmt.Errorf("read key: %w", err)
	}
	if key, err = keyOf(&secret); err != nil {
		return key, nil, fmt.Errorf("%w: %w", errNoKey, err)
	}
	return key, secret.Annotations, nil
}

func keyOf(secret *corev1.Secret) (signing.Key, error) {
	return keyfile.Parse(bytes.TrimSpace(secret.Data[api.KeyEntry]))
}

// labelKeySecret gives the Secret of an imported key the label that protects it from deletion. It checks the key of a
// Secret that has changed since the last check, as by a restore.
func (r *reconciler) labelKeySecret(ctx context.Context, i *api.Identity) error {
	cached := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
	if r.cache.Get(ctx, r.SecretKey(i.KeySecret()), cached) == nil && versionOf(cached) == i.Status.CheckedSecret {
		return nil
	}
	var secret corev1.Secret
	switch err := r.Get(ctx, r.SecretKey(i.KeySecret()), &secret); {
	case apierrors.IsNotFound(err):
		return cluster.Problem("KeyMissing",
			"the Secret %s was deleted; the node still signs. Restore it from a backup (docs/operations/backups.md)",
			r.SecretKey(i.KeySecret()))
	case err != nil:
		return err
	}
	if key, err := keyOf(&secret); err != nil || key.NodeID().String() != i.Status.ID {
		return cluster.Problem("KeyMissing",
			"the key in the Secret %s differs from the one that the node signs with. To use the Secret's key, "+
				"copy it to a Secret and an Identity with a different name",
			r.SecretKey(i.KeySecret()))
	}
	if secret.Labels[api.LabelIdentity] != i.Name {
		metav1.SetMetaDataLabel(&secret.ObjectMeta, api.LabelIdentity, i.Name)
		if err := r.Update(ctx, &secret); err != nil {
			return err
		}
	}
	i.Status.CheckedSecret = versionOf(&secret)
	return nil
}

// versionOf has more than the UID, because a Secret that people have created can be edited.
func versionOf(o client.Object) string { return string(o.GetUID()) + "/" + o.GetResourceVersion() }

func keyMissing(err error) bool { return errors.Is(err, errNoSecret) || errors.Is(err, errNoKey) }

func (r *reconciler) keyProblem(i *api.Identity, err error) error {
	if keyMissing(err) {
		return cluster.Problem("KeyMissing", "the Secret %s %v; create it with --from-file=%s=FILE.key",
			r.SecretKey(i.KeySecret()), err, api.KeyEntry)
	}
	return err
}

// readRecords returns nil only if there is no such Secret: records must not be overlooked.
func (r *reconciler) readRecords(ctx context.Context, i *api.Identity) ([]byte, error) {
	var secret corev1.Secret
	if err := r.Get(ctx, r.SecretKey(i.RecordsSecret()), &secret); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	if len(secret.Data[api.RecordsEntry]) == 0 {
		return nil, cluster.Problem("RecordsMissing",
			"the Secret %s has no records; create it with --from-file=%s=FILE",
			r.SecretKey(secret.Name), api.RecordsEntry)
	}
	return secret.Data[api.RecordsEntry], nil
}
