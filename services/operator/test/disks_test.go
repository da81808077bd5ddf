//go:build kubernetes

package test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// A server gets its disks while its worker runs. One of them has the data of another user.
func TestDisks(t *testing.T) {
	needs.Root(t)
	w := newWorld(t)
	genesis := w.startNetwork()
	rack := w.addServer()
	w.awaitReason(rack, "NoDisk")
	pod := &corev1.Pod{ObjectMeta: inWorkers(api.StoragePod("rack"))}
	w.await(pod, func() bool { return pod.Spec.NodeName == "rack" })
	first := pod.UID
	fresh := newIdentity("fresh")
	fresh.Spec.Placement = "new"
	w.create(fresh)
	w.awaitReason(fresh, "NotPlaced")
	w.mount("new")
	w.await(fresh, func() bool { return fresh.Status.Initialized == api.Complete && fresh.Status.Disk == "rack:new" })

	old := newIdentity("old")
	// The worker searches a disk as soon as it appears, so the data has to be complete by then.
	elsewhere := filepath.Join(w.dir, "elsewhere")
	w.mountAt(elsewhere, "-t", "tmpfs", "-o", "size=8g", "old")
	labels := w.bringData(old, "elsewhere/any/layout", genesis)
	before, err := os.Stat(labels)
	require.NoError(t, err)
	w.mountAt(filepath.Join(w.diskRoot(), "old"), "--bind", elsewhere)
	w.create(old)
	w.confirm(old)
	w.await(old, func() bool { return old.Status.Initialized == api.Complete && old.Status.Disk == "rack:old" })
	w.await(rack, func() bool { return rack.Status.Disks == "2/2" && rack.Status.Identities == 2 })
	require.Positive(t, rack.Status.FreeForData.Value())
	after, err := os.Stat(labels)
	require.NoError(t, err)
	require.Equal(t, before.ModTime(), after.ModTime())
	w.await(pod, func() bool { return pod.UID == first })

	const shrinks = "activation.identity_options WHERE units = 1 AND shrink"
	w.patch(fresh, `{"spec": {"units": 1}}`)
	_, confirmation, _ := strings.Cut(w.awaitReason(fresh, "ConfirmationRequired"), api.Confirm+"=")
	require.Regexp(t, `^units=1,bytes=[1-9]\d+$`, confirmation)
	require.Zero(t, w.count(shrinks))
	w.patch(fresh, `{"metadata": {"annotations": {%q: %q}}}`, api.Confirm, confirmation)
	w.awaitRows(1, shrinks)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		now := newIdentity(fresh.Name)
		require.NoError(c, w.Get(t.Context(), key(now.Name), now))
		require.Empty(c, now.Annotations)
	}, patience, tick)

	w.command("worker", "revoke", "rack", "--yes")
	w.awaitReason(rack, "Revoked")
	w.awaitGone(pod)
	w.command("worker", "admit", "rack", "--yes")
	w.awaitReason(rack, api.Ready)

	w.command("disk", "drain", "rack:old", "--yes")
	w.await(old, func() bool { return old.Status.Disk == "rack:new" })

	for _, c := range [][2]string{{"Unknown", "KubernetesNodeLost"}, {"True", api.Ready}} {
		require.NoError(t, w.Status().Patch(t.Context(), kubernetesNode("rack", 0, 0),
			merge(`{"status": {"conditions": [{"type": "Ready", "status": %q}]}}`, c[0])))
		w.awaitReason(rack, c[1])
	}
}

// addServer returns a pool for the directory of a new Kubernetes node, rack.
func (w *world) addServer() *api.StoragePool {
	require.NoError(w.t, os.Mkdir(w.diskRoot(), 0o755))
	pool := newStoragePool("rack")
	pool.Spec.Directory = w.diskRoot()
	w.create(kubernetesNode("rack", 64, 0))
	w.create(pool)
	return pool
}

// mount gives the server an empty disk.
func (w *world) mount(name string) {
	w.mountAt(filepath.Join(w.diskRoot(), name), "-t", "tmpfs", "-o", "size=8g", name)
}

// mountAt creates a mount point, and runs mount for it with the arguments.
func (w *world) mountAt(dir string, args ...string) {
	require.NoError(w.t, os.Mkdir(dir, 0o755))
	w.run("mount", append(args, dir)...)
	w.t.Cleanup(func() { w.run("umount", "-l", dir) })
}

// bringData creates a key's Secret, and its PoST data, which belongs to another user. It returns a file of labels.
func (w *world) bringData(i *api.Identity, dir string, genesis network.Genesis) string {
	k := signing.NewKey([32]byte{2})
	w.create(&corev1.Secret{
		ObjectMeta: inKeys(i.KeySecret()), Data: map[string][]byte{api.KeyEntry: keyfile.Format(k)},
	})
	dir = filepath.Join(w.dir, dir)
	w.run(bin+"smeshery", "post", "init", "--preset=standalone", "--num-units=2", "--dir", dir,
		"--id", k.NodeID().String(), "--commitment", genesis.GoldenATX().String())
	w.run("chown", "-R", "1000:1000", dir)
	return filepath.Join(dir, "postdata_0.bin")
}
