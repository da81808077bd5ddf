package chaos

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// fault begins with a running node, and may leave it stopped.
type fault struct {
	name   string
	inject func(*farm)
}

// ordinaryFaults keep the keys with their signing records in place, so they must halt no identity.
var ordinaryFaults = []fault{
	{"crash", (*farm).crash},
	{"delete a key file, and save the key", (*farm).deleteKeyFile},
	{"back up", (*farm).backUp},
	{"restore the database", func(f *farm) { f.restorePart("postgres") }},
	{"lose the database", (*farm).loseDatabase},
	{"start from a snapshot", (*farm).importSnapshot},
	{"prune", (*farm).prune},
	{"rename the data directory", (*farm).renameDir},
	{"upgrade Postgres", (*farm).upgradePostgres},
}

// graveFaults may need a confirmation, alone or together with another fault.
var graveFaults = []fault{
	{"restore all", (*farm).restore},
	{"restore a recent backup", (*farm).restoreRecentBackup},
	{"restore all without a confirmation", func(f *farm) { f.restorePart("postgres", keyfile.Dir) }},
	{"restore beside a stale peer, with a late uplink", (*farm).restoreBesideStalePeer},
	{"restore all, and wrongly confirm that the network has stopped", (*farm).restoreInStoppedNetwork},
	{"restore a base backup of the running node", (*farm).restoreBaseBackup},
	{"restore a dump of the running node", (*farm).restoreDump},
	{"lose all but a scheduled backup and the labels", (*farm).restoreFromNothing},
	{"restore the keys", func(f *farm) { f.restorePart(keyfile.Dir) }},
	{"lose all but the key files", func(f *farm) { f.remove("postgres", "identities/signing") }},
	{"run with a wrong clock", (*farm).runWithWrongClock},
	{"move", func(f *farm) { f.awaitActive(); f.move() }},
	{"move the data directory to another disk", (*farm).moveToOtherDisk},
	{"go back to go-spacemesh, and import its directory", (*farm).importDirectory},
	{"go back to go-spacemesh, and import a pack", (*farm).importPack},
	{"start a copy beside the node", (*farm).runCopy},
	{"start a copy of the keys with hard links beside the node", (*farm).runLinkedCopy},
}

func (f *farm) randomMoment() time.Duration { return time.Duration(f.rand.Int64N(int64(f.w.period))) }

func (f *farm) crash() {
	f.node.Kill()
	f.node = nil
}

// deleteKeyFile follows docs/operations/identities.md.
func (f *farm) deleteKeyFile() {
	f.awaitActive() // the node has loaded the keys
	files, err := keyfile.Load(filepath.Join(f.dir, keyfile.Dir))
	require.NoError(f.t, err)
	require.NoError(f.t, os.Remove(filepath.Join(f.dir, keyfile.Dir, files[f.rand.IntN(len(files))].Name)))
	harness.Stdout(f.t, "identity", "save-keys", "--data-dir", f.dir)
	saved, err := keyfile.Load(filepath.Join(f.dir, keyfile.Dir))
	require.NoError(f.t, err)
	require.Equal(f.t, files, saved)
}

func (f *farm) remove(parts ...string) {
	f.stop()
	for _, part := range parts {
		require.NoError(f.t, os.RemoveAll(filepath.Join(f.dir, part)))
	}
}

func (f *farm) loseDatabase() { f.remove("postgres") }

// backUp copies the whole data directory, as a backup of the machine does.
func (f *farm) backUp() {
	f.stop()
	f.backup = filepath.Join(f.home, "backup")
	require.NoError(f.t, os.RemoveAll(f.backup))
	harness.Shell(f.t, `cp -a "$@"`, f.dir, f.backup)
}

func (f *farm) restore() {
	f.restorePart("postgres", keyfile.Dir)
	f.resume()
}

func (f *farm) restoreRecentBackup() {
	f.backUp()
	f.start()
	f.w.awaitMoment(f.randomMoment())
	f.restore()
}

// restoreInStoppedNetwork follows docs/concepts/signing.md.
func (f *farm) restoreInStoppedNetwork() {
	f.restore()
	f.command("identity", "resume", "--all", "--network-stopped", "--yes")
}

func (f *farm) restoreBesideStalePeer() {
	f.restore()
	f.startBesideStalePeer()
}

// startBesideStalePeer starts the node while its only peer is a node without identities from the same backup. The
// uplink comes when the identities have had the time to listen, and to sign.
func (f *farm) startBesideStalePeer() {
	dir := f.newDir()
	harness.Shell(f.t, `cp -a "$@"`, f.backup, dir)
	require.NoError(f.t, os.RemoveAll(filepath.Join(dir, keyfile.Dir)))
	listen, address := newHost(f.t, dir)
	stale := harness.NewNode(f.t, dir)
	withoutUplink := f.w.configBehind(f.t, f.w.newUplink(f.t))
	stale.Args = append(harness.MemberArgs(withoutUplink, dir, listen), "--smeshing-start=false")
	stale.Start()

	late := f.w.newUplink(f.t)
	f.remove("p2p") // it has the addresses of earlier peers
	f.node = f.launch(f.w.configBehind(f.t, late, address), f.dir)
	f.w.passLayers(layersToSign)
	stale.Interrupt()
	require.NoError(f.t, os.RemoveAll(dir))
	late.up.Store(true)
}

func (f *farm) restorePart(parts ...string) {
	f.remove(parts...)
	for _, part := range parts {
		harness.Shell(f.t, `cp -a "$@"`, filepath.Join(f.backup, part), f.dir)
	}
}

func (f *farm) resume() {
	f.stop()
	f.command("identity", "resume", "--all", "--yes")
}

// importSnapshot follows docs/operations/snapshots.md.
func (f *farm) importSnapshot() {
	f.loseDatabase()
	f.command("node", "snapshot", "import", f.w.snapshot(f.t))
}

// replaceDir stops the node, has a new data directory created, and deletes the old one.
func (f *farm) replaceDir(create func(dir string)) {
	f.stop()
	dir := f.newDir()
	create(dir)
	require.NoError(f.t, os.RemoveAll(f.dir))
	f.dir = dir
}

func (f *farm) renameDir() {
	f.replaceDir(func(dir string) { harness.Shell(f.t, `mv "$@"`, f.dir, dir) })
}

// moveToOtherDisk follows docs/operations/backups.md.
func (f *farm) moveToOtherDisk() {
	f.replaceDir(func(dir string) { harness.Shell(f.t, `cp -a "$@"`, f.dir, dir) })
	f.resume()
}

// exportIdentities retires all identities, and returns the directory that has a file with the name of each.
func (f *farm) exportIdentities() string {
	files := f.t.TempDir()
	for _, key := range f.keys {
		// An import renames the key files, and a restore brings the old names back.
		f.command("identity", "export", key.Key.NodeID().String(), filepath.Join(files, key.Name))
	}
	return files
}

// move follows docs/operations/identities.md.
func (f *farm) move() {
	f.stop()
	files := f.exportIdentities()
	f.replaceDir(func(dir string) {
		harness.Stdout(f.t, "node", "migrate", "--data-dir", dir)
		harness.Shell(f.t, `mv "$@"`, filepath.Join(f.dir, "post"), dir)
	})
	for _, key := range f.keys {
		require.NoError(f.t, keyfile.Store(filepath.Join(f.dir, keyfile.Dir), key))
		f.command("identity", "import", filepath.Join(files, key.Name), "--yes")
	}
	// The guide keeps the old directory until the identities have published, because it may have an ATX that the stop
	// has kept from the network. Without that directory, the next fault could destroy the only other copy.
	if slices.ContainsFunc(f.keys, func(key keyfile.Identity) bool { return f.hasUnsentATX(files, key) }) {
		f.start()
		f.settle()
	}
}

// hasUnsentATX reports whether the exported file of an identity has a newer ATX than the network.
func (f *farm) hasUnsentATX(files string, key keyfile.Identity) bool {
	raw, err := os.ReadFile(filepath.Join(files, key.Name))
	require.NoError(f.t, err)
	var exported struct {
		Backup struct {
			ATX struct {
				PublishEpoch wire.EpochID `json:"publish_epoch"`
			}
		}
	}
	require.NoError(f.t, json.Unmarshal(raw, &exported))
	return exported.Backup.ATX.PublishEpoch > f.w.observer.Last(key.Key.NodeID()).PublishEpoch
}

// runCopy starts the backup by mistake, while the node runs.
func (f *farm) runCopy() {
	dir := f.newDir()
	harness.Shell(f.t, `cp -a "$@"`, f.backup, dir)
	require.NoError(f.t, os.RemoveAll(filepath.Join(dir, "p2p")))
	f.runTwin(dir)
}

// runLinkedCopy starts a node with an empty database, whose keys and signing records are the running node's own files.
func (f *farm) runLinkedCopy() {
	dir := f.newDir()
	harness.Stdout(f.t, "node", "migrate", "--data-dir", dir)
	f.stop() // cp fails for a temporary file that disappears
	harness.Shell(f.t, `cp -al "$@"`, filepath.Join(f.dir, keyfile.Dir), dir)
	harness.Shell(f.t, `cp -a "$@"`, filepath.Join(f.dir, "post"), dir)
	f.start()
	f.runTwin(dir)
}

func (f *farm) runTwin(dir string) {
	twin := f.launch(f.w.config, dir)
	f.w.awaitNextEpoch()
	f.w.awaitMoment(f.w.period - layer) // it had its chance to publish, register and vote
	twin.Interrupt()
	require.NoError(f.t, os.RemoveAll(dir))
}

// prune restarts the node with the shortest history that it allows.
func (f *farm) prune() {
	f.stop()
	f.node = f.launch(f.w.config, f.dir, "--retain-epochs", "2", "--db-prune-interval", layer.String())
}

// randomClockShift returns by how much a clock is ahead or behind: by at least an epoch, and by at most six.
func (f *farm) randomClockShift() time.Duration {
	shift := f.w.period + time.Duration(f.rand.Int64N(int64(5*f.w.period)))
	if f.rand.IntN(2) == 0 {
		shift = -shift
	}
	shift = shift.Truncate(time.Second)
	f.note("the clock is wrong by %s", shift)
	return shift
}

// runWithWrongClock runs the node for some layers with a clock that is ahead or behind.
func (f *farm) runWithWrongClock() {
	f.stop()
	f.node = f.newNode(f.w.config, f.dir)
	shift := f.randomClockShift()
	clock := harness.NewClock(f.t)
	clock.Shift(shift)
	f.node.Env = []string{clock.Env}
	f.node.Start()
	require.WithinDuration(f.t, time.Now().Add(shift), harness.ClockAt(f.t, f.node.Metrics), layer)
	f.w.passLayers(layersToSign)
	f.stop()
}
