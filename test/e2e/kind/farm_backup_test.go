package kind

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// awaitBackup waits for a backup with all keys that is newer than a time.
func (n node) awaitBackup(after time.Time) {
	n.t.Helper()
	n.await("a backup has all keys", func() bool {
		status := n.status()
		backup := status.GetBackup()
		isComplete := backup.GetKeys() == status.GetTotals().GetIdentities() && backup.GetMissingKeys() == 0
		return isComplete && backup.GetTime().AsTime().After(after)
	})
}

// withBackup runs a subcommand of `smeshery identity backup` outside of the cluster, on the newest backup.
func (f farm) withBackup(command string, flags ...string) string {
	return f.run(append([]string{
		"env", "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret", "smeshery", "identity", "backup", command,
		"s3://farm/keys?region=here&endpoint=" + f.bucket.endpoint, "--key=" + f.path("farm/backup.key"),
	}, flags...)...)
}

// The farm grows while its bucket accepts nothing.
func (f farm) backups(t *testing.T) {
	const warning = "KeyNotBackedUp"
	f.awaitBackup(time.Time{})
	f.bucket.isFull.Store(true)
	defer f.bucket.isFull.Store(false)
	members := strings.Fields(f.kubectl("get", "identities", "-l", "smeshery.io/set=farm", "--output=name"))
	f.patch(identitySet, object{"replicas": len(members) + 1})
	warned := f.await("the node warns of the new key", func() bool { return f.reports(warning) })

	f.bucket.isFull.Store(false)
	repaired := time.Now()
	f.awaitBackup(time.Time{})
	took := since(repaired)
	f.await("the warning ends", func() bool { return !f.reports(warning) })
	t.Log(f.withBackup("verify"))
	f.record("backups", "a key without one is reported after %v, and is backed up %v after the bucket works again",
		warned, took)
}

// labels lists the files of PoST data with their inodes and times, which files that are written again would not have.
func (f farm) labels() (files string) {
	for _, server := range f.servers() {
		files += f.onServer(server, `find "$1" -name 'postdata_*.bin' -printf '%p %i %T@\n' | sort`, diskRoot) + "\n"
	}
	return files
}

func ids(identities []*pb.Identity) (ids []string) {
	for _, i := range identities {
		ids = append(ids, i.Id)
	}
	return ids
}

// The node signs ballots and ATXs after its last backup. Then all is lost but that backup and the disks.
func (f farm) restore(t *testing.T) {
	const twoIntervals = 2 * time.Minute
	f.awaitBackup(time.Now().Add(-twoIntervals)) // no key has changed for longer, so the schedule has written it
	f.bucket.isFull.Store(true)
	defer f.bucket.isFull.Store(false)
	epoch := f.status().Epoch
	f.awaitRewards()
	f.awaitATXs(epoch + 1)
	identities := ids(f.identities())
	labels := f.labels()
	require.Equal(t, len(identities), strings.Count(labels, "postdata_0.bin"))

	f.destroy()
	f.bucket.isFull.Store(false)
	began := time.Now()
	f.install()
	f.apply(f.secondSet())
	f.await("the node has found the data of the lost keys", func() bool {
		copies, _ := f.try(f.pluginCommand("disk", "copies", "--json")...) // the node may still start
		return strings.Count(copies, `"keyless"`) == len(identities)
	})
	// Whether a set finds a disk without such data depends on the scenarios before, so this asks for a key in any case.
	f.apply(f.encode(object{
		"apiVersion": "smeshery.io/v1alpha1", "kind": "Identity", "metadata": object{"name": "premature"},
		"spec": object{"release": f.release, "units": 2},
	}))
	f.awaitReason("identity/premature", "Refused")
	f.kubectl("delete", "identity/premature", "--timeout=1m")
	require.Empty(t, f.keys().secrets(), "a set has made new keys in the place of the lost ones")
	manifest := f.withBackup("manifest", "--namespace="+f.namespace, "--release="+f.release)
	f.feed(manifest, "kubectl", "apply", "--server-side", "--force-conflicts", "--filename=-")
	for resource := range strings.FieldsSeq(f.kubectl("get", "identities", "-l", "smeshery.io/import", "-o", "name")) {
		ticket := f.awaitTicket(resource)
		require.NotEqual(t, "active", f.field(resource, ".status.signing"), "it signs without a confirmation")
		_, name, _ := strings.Cut(resource, "/")
		f.keys().kubectl("annotate", "secret", name+"-key", "smeshery.io/moved-to="+ticket)
	}

	f.awaitData(len(identities))
	f.awaitATXs(f.status().Epoch)
	f.awaitRewards()
	require.ElementsMatch(t, identities, ids(f.identities()))
	require.Equal(t, labels, f.labels())
	f.requireNoneMalicious(t)
	f.peer().requireNoneMalicious(t)
	f.record("a restore from only the backup and the disks", "all %d identities earn after %v, and none is cancelled",
		len(identities), since(began))
}

func (n node) awaitTicket(identity string) (ticket string) {
	n.t.Helper()
	n.await(identity+" asks for a confirmation", func() bool {
		ticket = n.field(identity, ".status.ticket")
		return ticket != ""
	})
	return ticket
}
