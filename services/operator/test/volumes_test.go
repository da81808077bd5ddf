//go:build kubernetes

package test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// One identity has a local disk that is full, and then loses its Kubernetes node. Another brings its data
// on a shared volume, and is proved elsewhere.
func TestVolumes_AsRoot(t *testing.T) {
	w, disk, pool := newWorld(t), smalldisk.New(t, 1), newPool()
	genesis := w.startNetwork()
	pool.Spec.Initialize.NodeSelector, pool.Spec.WarmUpSeconds = map[string]string{corev1.LabelHostname: "a"}, 8
	w.create(pool)
	w.create(kubernetesNode("a", 64, 0))

	shared := newIdentity("shared")
	shared.Spec.Volume.AccessMode = corev1.ReadWriteMany
	labels := w.bringData(shared, genesis)
	before, err := os.Stat(labels)
	require.NoError(t, err)
	w.create(shared)
	w.confirm(shared)
	w.await(shared, func() bool {
		return shared.Status.Initialized == api.Complete && shared.Status.KubernetesNode == "a"
	})
	after, err := os.Stat(labels)
	require.NoError(t, err)
	require.Equal(t, before.ModTime(), after.ModTime())

	local := newIdentity("local")
	require.NoError(t, os.Symlink(disk.Dir, filepath.Join(w.dir, local.Claim())))
	require.NoError(t, os.WriteFile(filepath.Join(disk.Dir, "ballast"), make([]byte, 1<<20-roomToStart), 0o600))
	w.create(local)
	require.Contains(t, w.awaitReason(local, "TaskFailed"), "disk is full")
	require.NoError(t, os.Remove(filepath.Join(disk.Dir, "ballast")))

	w.create(kubernetesNode("b", 64, 0))
	w.patch(kubernetesNode("a", 0, 0), `{"spec": {"unschedulable": true}}`)
	w.await(shared, func() bool { return shared.Status.KubernetesNode == "b" && shared.Status.Epoch > 0 })
	w.patch(kubernetesNode("a", 0, 0), `{"spec": {"unschedulable": false}}`)
	w.await(local, func() bool { return local.Status.Initialized == api.Complete })

	for _, c := range [][2]string{{"Unknown", "KubernetesNodeLost"}, {"True", api.Ready}} {
		require.NoError(t, w.Status().Patch(t.Context(), kubernetesNode("a", 0, 0),
			merge(`{"status": {"conditions": [{"type": "Ready", "status": %q}]}}`, c[0])))
		w.awaitReason(local, c[1])
	}
}

// roomToStart is enough for the file in which a worker names its disk.
const roomToStart = 4096

// bringData creates a key's Secret and its PoST data, and returns a file of labels.
func (w *world) bringData(i *api.Identity, genesis network.Genesis) string {
	k := signing.NewKey([32]byte{2})
	w.create(&corev1.Secret{
		ObjectMeta: inKeys(i.KeySecret()), Data: map[string][]byte{api.KeyEntry: keyfile.Format(k)},
	})
	dir := filepath.Join(w.dir, i.Claim(), "post", k.NodeID().String())
	w.run(bin+"smeshery", "post", "init", "--preset=standalone", "--num-units=2", "--dir", dir,
		"--id", k.NodeID().String(), "--commitment", genesis.GoldenATX().String())
	return filepath.Join(dir, "postdata_0.bin")
}
