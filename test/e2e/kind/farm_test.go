//go:build !kind || kind_farm

package kind

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestFarm follows the guide to production, and then does the tasks of the second day. The first scenarios need no
// ATX, so they use the time in which the identities wait for the PoET.
func TestFarm(t *testing.T) {
	f := openFarm(t)
	defer func() { t.Logf("\n| task | as measured |\n|---|---|\n%s", f.measured) }()
	f.scenario(t, "Guide", farm.guideIsShort)
	f.scenario(t, "Installed", farm.installed)
	f.scenario(t, "Roles", farm.roles)
	f.scenario(t, "NewServer", farm.newServer)
	f.scenario(t, "NewDisk", farm.newDisk)
	f.scenario(t, "OneOwner", farm.oneOwner)
	f.scenario(t, "Backups", farm.backups)
	f.scenario(t, "SupportBundle", farm.supportBundle)
	f.scenario(t, "MisspeltSetting", farm.misspeltSetting)
	f.scenario(t, "Drain", farm.drainInGap)
	f.scenario(t, "CompromisedPod", farm.compromisedPod)
	f.scenario(t, "DeadDisk", farm.deadDisk)
	f.scenario(t, "Rotation", farm.rotation)
	f.scenario(t, "RotationInOneStep", farm.rotationInOneStep)
	f.scenario(t, "Restore", farm.restore)
}

func (f farm) guideIsShort(t *testing.T) {
	resources := f.read(chart + "/examples/farm.yaml")
	lines := count(`(?m)^ *[^ #\n]`, resources)
	require.LessOrEqual(t, lines, 40)
	f.record("the resources of a farm", "%d lines without comments, %d objects", lines, count(`(?m)^kind:`, resources))
	// The guide has applied a copy with small sizes.
	f.in("default").kubectl("create", "--dry-run=server", "-f", chart+"/examples/farm.yaml")

	steps := regexp.MustCompile(`(?m)^## \d+\. `).Split(f.read("docs/"+guide+".md"), -1)[1:]
	require.LessOrEqual(t, len(steps), 8)
	followed := 0
	for _, step := range steps {
		followed += min(1, count("(?m)^```sh( repeat)?$", step))
	}
	require.Len(t, steps, followed, "the test leaves out a step")
	f.record("from a cluster to production", "%d steps, of which the test follows %d", len(steps), followed)
}

// The farm uses the images, the wallet and the alerts of the guide.
func (f farm) installed(t *testing.T) {
	require.Regexp(t, `/spacemesh/smeshery:.+@sha256:`, f.storagePod(f.firstServer).Spec.Containers[0].Image)
	address := f.run("smeshery", "wallet", "address", "--file="+f.path("farm/wallet.json"), "--hrp=stest")
	require.Contains(t, f.kubectl("get", "configmaps", "-l", componentLabel+"=activation", "--output=json"), address)
	const selectedBy = ".metadata.labels.release"
	require.Equal(t, "prometheus", f.field("servicemonitor/node-metrics", selectedBy))
	require.Equal(t, "prometheus", f.in("monitoring").field("prometheusrule/smeshery-rules", selectedBy))
}

func (f farm) newServer(*testing.T) {
	place := f.mountDisk(f.secondServer, "d1")
	f.apply(f.secondSet()) // it has no free space to fill yet
	f.kubectl("label", "node", f.secondServer, "smeshery.io/storage=true")
	took := f.await("the disk of the new server is usable", func() bool { return f.isUsable(place) })
	f.awaitField(storagePool, ".status.workers", "2/2")
	f.awaitData(1, on(f.secondServer))
	f.record("a new server", "one label; its disk is usable after %v, and a set fills it", took)
}

func (f farm) newDisk(t *testing.T) {
	server := f.secondServer
	before := processes(f.storagePod(server))
	f.onServer(server, `install -d -o 65532 "$1"`, diskRoot+"/unmounted")
	photos := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(photos, "photo.jpg"), []byte("precious"), 0o644))
	foreign := f.mountDisk(server, "foreign", "-d", photos)
	defer f.removeDisk(foreign)
	empty := f.mountDisk(server, "empty")
	defer f.removeDisk(empty)

	took := f.await("the empty disk is usable", func() bool { return f.isUsable(empty) })
	require.Nil(t, f.disk(server+":unmounted"), "an empty mount point is no disk")
	f.await("the disk with a photo needs a confirmation", func() bool {
		return strings.Contains(f.disk(foreign).GetError(), "disk add")
	})
	require.Equal(t, "lost+found\nphoto.jpg", f.onServer(server, `ls -A "$1"`, diskRoot+"/foreign"))
	f.smeshery("disk", "add", foreign, "--yes")
	f.await("the confirmed disk is usable", func() bool { return f.isUsable(foreign) })
	require.Equal(t, "precious", f.onServer(server, `cat "$1"`, diskRoot+"/foreign/photo.jpg"))
	require.Equal(t, before, processes(f.storagePod(server)))
	f.record("a new disk", "one mount; usable after %v, without a restart", took)
}

// What a resource owns is refused, and the operator does not undo a command.
func (f farm) oneOwner(t *testing.T) {
	spare := f.mountDisk(f.firstServer, "spare")
	defer f.removeDisk(spare)
	f.await("the spare disk is usable", func() bool { return f.isUsable(spare) })
	_, err := f.try(f.pluginCommand("disk", "fill", spare, "--units=2", "--count=1", "--yes")...)
	require.ErrorContains(t, err, "IdentitySet")

	f.smeshery("disk", "drain", spare, "--yes")
	require.Contains(t, f.smeshery("node", "audit"), "kubernetes-admin")
	// The operator has handled the pool since the command when it counts one more disk.
	later := f.mountDisk(f.firstServer, "later")
	defer f.removeDisk(later)
	f.awaitField(storagePool, `.status.servers[?(@.name=="`+f.firstServer+`")].disks`, "4/4")
	require.NotNil(t, f.disk(spare).GetDrain(), "the drain was cancelled")
	f.smeshery("disk", "drain", spare, "--cancel", "--yes")
}

// The upgrade fails before it changes anything. The corrected one leaves the old pods their files.
func (f farm) misspeltSetting(t *testing.T) {
	configs := func() []string {
		const line = `{range .items[*]}{.metadata.name} {.data}{"\n"}{end}`
		selector := f.selector() + "," + componentLabel + "!=check"
		return strings.Split(f.kubectl("get", "configmaps", "-l", selector, "--output=jsonpath="+line), "\n")
	}
	before := processes(f.lastingPods()...)
	old := configs()
	began := time.Now()
	_, err := f.try(f.upgradeCommand("--set=config.smeshery.retain-epoch=50")...)
	refusedAfter := since(began)
	require.ErrorContains(t, err, "invalid keys: retain-epoch", "Helm shows the log of the check")
	require.Equal(t, old, configs())
	require.Equal(t, before, processes(f.lastingPods()...))

	mounted := f.kubectl("get", "pods", "-l", f.selector()+","+componentLabel+"!=check",
		"--output=jsonpath={..configMap.name}")
	old = slices.DeleteFunc(old, func(config string) bool {
		return !strings.Contains(mounted, strings.Fields(config)[0])
	})
	require.NotEmpty(t, old)
	began = time.Now()
	f.upgrade("--set=config.smeshery.retain-epochs=50")
	checkedAfter := since(began)
	require.Subset(t, configs(), old)
	require.Empty(t, f.kubectl("get", "pods", "-l", componentLabel+"=check", "--output=name"))
	f.awaitReady()
	f.record("a misspelt setting", "refused after %v, and nothing changes; the corrected upgrade takes %v",
		refusedAfter, checkedAfter)
}

// The drain begins just before the gap opens, and the server stays away until its identity has published.
func (f farm) drainInGap(t *testing.T) {
	id := f.identityOn(t, f.secondServer).Id
	gap, epoch := f.awaitRegistration(id)
	opens := gap.Opens.AsTime()
	f.await("the gap is about to open", func() bool { return time.Until(opens) < 8*time.Second })
	began := time.Now()
	require.Contains(t, f.drain(t), `error when evicting pods/"storage-`+f.secondServer)
	drained := time.Now()

	proved := f.awaitProof(id, opens).Ended.AsTime()
	require.True(t, proved.Before(drained), "the drain ended at %v, and the proof at %v", drained, proved)
	f.awaitATXs(epoch, id)
	require.Contains(t, f.publishEpochs(id, epoch), epoch)
	f.uncordon()
	f.awaitReady()
	f.awaitReason(storagePool, "Ready")
	f.record("kubectl drain as the gap opens", "waits %v, until %v after the proof; the ATX is published in its epoch",
		drained.Sub(began).Round(time.Second), drained.Sub(proved).Round(time.Second))
}

func (f farm) deadDisk(t *testing.T) {
	server := f.firstServer
	before := processes(f.storagePod(server))
	identity := f.identityOn(t, server)
	place := server + ":" + identity.Storage.Disk
	f.unmount(place)
	f.awaitReason(storagePool, "DiskUnavailable")

	began := time.Now()
	f.mountDisk(server, identity.Storage.Disk)
	f.smeshery("disk", "replace", place, "--yes")
	f.awaitAll("the identities have their data again", hasData, on(place))
	took := since(began)
	require.Equal(t, place, f.awaitProof(identity.Id, began).Disk)
	f.awaitReason(storagePool, "Ready")
	require.Equal(t, before, processes(f.storagePod(server)))
	f.record("a dead disk", "a swap and one command; the data is back after %v, without a restart", took)
}
