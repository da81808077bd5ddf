//go:build kubernetes

package test

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/yaml"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// A set is applied before its Secrets are restored.
func testRestoredLate(w *world) {
	t, i, old := w.t, newIdentity("late-0"), signing.NewKey([32]byte{2})
	saved := corev1.Secret{ObjectMeta: inKeys(i.KeySecret()), Data: map[string][]byte{"key": keyfile.Format(old)}}
	saved.Labels = map[string]string{api.LabelIdentity: i.Name}
	backup, err := yaml.Marshal(corev1.SecretList{Items: []corev1.Secret{saved}})
	require.NoError(t, err)
	w.file("keys.yaml", backup)
	w.create(newSet("late", 1))
	w.awaitReason(i, api.Ready)

	guide, err := os.ReadFile("../../../docs/operations/operator.md")
	require.NoError(t, err)
	script := regexp.MustCompile(`sed -E '(.*)' keys-`).FindSubmatch(guide)[1]
	renamed, err := exec.Command("sed", "-E", string(script), w.dir+"/keys.yaml").Output()
	require.NoError(t, err)
	var list corev1.SecretList
	require.NoError(t, yaml.Unmarshal(renamed, &list))
	w.create(&list.Items[0])
	set, restored := newSet("old-late", 1), newIdentity("old-late-0")
	set.Spec.ExistingKey = true
	w.create(set)
	w.confirm(restored)
	require.Equal(t, old.NodeID().String(), restored.Status.ID)

	// The Secrets are replaced by force.
	w.remove(w.identitySecret(saved.Name))
	w.create(&saved)
	w.await(i, func() bool {
		return strings.Contains(meta.FindStatusCondition(i.Status.Conditions, api.Ready).Message, "has another key")
	})
	records := []byte(`{"identity": "` + old.NodeID().String() + `"}`)
	w.create(&corev1.Secret{ObjectMeta: inKeys(i.RecordsSecret()), Data: map[string][]byte{api.RecordsEntry: records}})
	w.patch(newSet("late", 0), `{"spec": {"replicas": 0}}`)
	w.awaitGone(i)
	entries := w.identitySecret(i.RecordsSecret()).Data
	require.Contains(t, string(entries[api.RecordsEntry]), i.Status.ID)
	require.Contains(t, slices.Collect(maps.Values(entries)), records)
}
