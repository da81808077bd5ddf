//go:build kubernetes

package test

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// The node loses its database, its keys and their Secrets, and its set is there before the backup is restored.
func TestRestore(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	require.NoError(t, err)
	destination := t.TempDir()
	genesis := time.Now()
	install := func(t *testing.T) *world {
		w := newWorld(t)
		w.configure(genesis, "")
		w.startServices("activation", "keys", "--backup-destination", destination,
			"--backup-recipients", key.Recipient().String(), "--backup-interval=1s")
		w.awaitRows(1, "activation.members")
		w.startGateway("gateway")
		w.startOperator("300ms")
		w.create(newSet("farm", 1))
		return w
	}
	lost := newIdentity("farm-0")
	require.True(t, t.Run("Backup", func(t *testing.T) {
		w := install(t)
		w.awaitReason(lost, api.Ready)
		w.awaitRows(1, "activation.backups")
	}))

	w := install(t)
	restored := newIdentity("farm-0")
	w.awaitRows(1, "activation.backups")
	require.Contains(t, w.awaitReason(restored, "Refused"), "the newest backup has keys")
	manifest, err := exec.Command(bin+"smeshery", "identity", "backup", "manifest", destination,
		"--key", w.file("backup.key", []byte(key.String())), "--namespace", namespace, "--release", release).Output()
	require.NoError(t, err)
	var objects unstructured.UnstructuredList
	require.NoError(t, objects.UnmarshalJSON(manifest))
	for _, object := range objects.Items {
		require.NoError(t, w.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(&object),
			client.FieldOwner("kubectl"), client.ForceOwnership))
	}
	w.confirm(restored)
	require.Equal(t, lost.Status.ID, restored.Status.ID)
	w.await(restored, func() bool { return restored.Status.Signing == "listening (confirmed)" })
}

// A node without a destination for backups has generated a key under the name of an old one.
func testRestoredLate(w *world) {
	t, i, old := w.t, newIdentity("late-0"), signing.NewKey([32]byte{2})
	saved := corev1.Secret{ObjectMeta: inKeys(i.KeySecret()), Data: map[string][]byte{"key": keyfile.Format(old)}}
	saved.Labels = map[string]string{api.LabelIdentity: i.Name}
	w.create(newSet("late", 1))
	w.awaitReason(i, api.Ready)

	// The Secrets are replaced by force.
	w.remove(w.identitySecret(saved.Name))
	w.create(&saved)
	w.await(i, func() bool {
		return strings.Contains(meta.FindStatusCondition(i.Status.Conditions, api.Ready).Message,
			"differs from the one")
	})
	records := []byte(`{"identity": "` + old.NodeID().String() + `"}`)
	w.create(&corev1.Secret{ObjectMeta: inKeys(i.RecordsSecret()), Data: map[string][]byte{api.RecordsEntry: records}})
	w.patch(newSet("late", 0), `{"spec": {"replicas": 0}}`)
	w.awaitGone(i)
	entries := w.identitySecret(i.RecordsSecret()).Data
	require.Contains(t, string(entries[api.RecordsEntry]), i.Status.ID)
	require.Contains(t, slices.Collect(maps.Values(entries)), records)
}
