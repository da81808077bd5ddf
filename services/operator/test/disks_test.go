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

// A machine has a disk with the data of another user, and one whose claim is missing at first.
func TestDisks(t *testing.T) {
	needs.Root(t)
	w, rack, old := newWorld(t), newStorageWorker("rack", "old", "new"), newIdentity("old")
	labels := w.bringData(old, "rack-old-data/any/layout", w.startNetwork())
	before, err := os.Stat(labels)
	require.NoError(t, err)
	w.create(kubernetesNode("rack", 64, 0))
	w.create(newClaim("rack-old-data"))
	w.create(rack)
	require.Contains(t, w.awaitReason(rack, "VolumeLost"), "rack-new-data")
	w.await(rack, func() bool { return rack.Status.Available == "1/2" && rack.Status.Disks[0].ReadOnly })

	w.create(old)
	w.confirm(old)
	w.await(old, func() bool { return old.Status.Initialized == api.Complete && old.Status.Disk == "rack:old" })
	fresh := newIdentity("fresh")
	w.create(fresh)
	w.await(fresh, func() bool { return fresh.Status.Phase == "initializing" && fresh.Status.Disk == "" })
	w.awaitReason(fresh, "NotPlaced")

	w.create(newClaim("rack-new-data"))
	w.await(fresh, func() bool { return fresh.Status.Initialized == api.Complete && fresh.Status.Disk == "rack:new" })
	w.awaitReason(rack, api.Ready)
	w.await(rack, func() bool { return rack.Status.Available == "2/2" && rack.Status.Identities == 2 })
	require.Positive(t, rack.Status.FreeForData.Value())
	after, err := os.Stat(labels)
	require.NoError(t, err)
	require.Equal(t, before.ModTime(), after.ModTime())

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

	w.patch(rack, `{"spec": {"disks": [{"name": "old", "claim": "rack-old-data", "drain": true,
		"drainOptions": {"destination": "rack:new", "rate": "100Mi", "keepDevice": true}},
		{"name": "new", "claim": "rack-new-data"}]}}`)
	w.await(old, func() bool { return old.Status.Disk == "rack:new" })
	// The files of another user cannot be hidden, so the node verifies the new copy only without that disk.
	w.await(rack, func() bool { return strings.Contains(rack.Status.Disks[0].Warning, "cannot be hidden") })
	require.NotEqual(t, api.Complete, rack.Status.Disks[0].Drained)
	w.moveAndPrune(rack, old)

	for _, c := range [][2]string{{"Unknown", "KubernetesNodeLost"}, {"True", api.Ready}} {
		require.NoError(t, w.Status().Patch(t.Context(), kubernetesNode("rack", 0, 0),
			merge(`{"status": {"conditions": [{"type": "Ready", "status": %q}]}}`, c[0])))
		w.awaitReason(rack, c[1])
	}
}

// moveAndPrune gives a machine the disks new and next, moves an identity from new to next, and deletes the old copy.
func (w *world) moveAndPrune(rack *api.StorageWorker, i *api.Identity) {
	const disks = `{"spec": {"disks": [{"name": "new", "claim": "rack-new-data", "prune": %d},
		{"name": "next", "claim": "rack-next-data"}]}}`
	w.create(newClaim("rack-next-data"))
	w.patch(rack, disks, 0)
	w.await(rack, func() bool { return rack.Status.Disks[1].Name == "next" && rack.Status.Available == "2/2" })
	w.patch(i, `{"spec": {"move": {"destination": "rack:next", "rate": "100Mi"}}}`)
	w.await(i, func() bool { return i.Status.Disk == "rack:next" && i.Status.AcceptedMove == i.Spec.Move })

	w.await(rack, func() bool { return rack.Status.Disks[0].UnusedBytes > 0 })
	w.patch(rack, disks, rack.Status.Disks[0].UnusedBytes)
	w.await(rack, func() bool { return rack.Status.Disks[0].UnusedBytes == 0 && rack.Status.Available == "2/2" })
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
