package identity

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestLabelKeySecret_ReadsOnlyAChangedSecret(t *testing.T) {
	c, key, i := fake.NewFakeClient(), signing.NewKey([32]byte{1}), new(api.Identity)
	i.Name, i.Status.ID = "a", key.NodeID().String()
	r := &reconciler{Client: &cluster.Client{Client: c}, cache: c}
	secret := &corev1.Secret{
		ObjectMeta: unownedMeta(i, r.SecretKey(i.KeySecret())),
		Data:       map[string][]byte{api.KeyEntry: keyfile.Format(key)},
	}
	require.Equal(t, keyfile.KeepAnnotations(), secret.Annotations)
	require.NoError(t, c.Create(t.Context(), secret))
	require.NoError(t, r.labelKeySecret(t.Context(), i))

	copyNodeStatus(&i.Status, new(node.Identity))
	onlyCache := &reconciler{Client: new(cluster.Client), cache: c}
	require.NoError(t, onlyCache.labelKeySecret(t.Context(), i))

	secret.Data[api.KeyEntry] = keyfile.Format(signing.NewKey([32]byte{2}))
	require.NoError(t, c.Update(t.Context(), secret))
	for range 2 {
		require.ErrorContains(t, r.labelKeySecret(t.Context(), i), "differs from the one")
	}
}
