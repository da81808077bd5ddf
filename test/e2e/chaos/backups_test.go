package chaos

import (
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// scheduledBackup is a destination, and the file with the private key of its recipient.
type scheduledBackup struct{ destination, key string }

// scheduleBackup restarts the node with backups, and waits for the first one. The next one is due only after the test.
func (f *farm) scheduleBackup() scheduledBackup {
	key, err := age.GenerateX25519Identity()
	require.NoError(f.t, err)
	saved := scheduledBackup{destination: f.t.TempDir(), key: filepath.Join(f.t.TempDir(), "backup.key")}
	require.NoError(f.t, os.WriteFile(saved.key, []byte(key.String()), 0o600))
	f.stop()
	f.node = f.launch(f.w.config, f.dir,
		"--backup-destination", saved.destination, "--backup-recipients", key.Recipient().String())
	require.Eventually(f.t, func() bool {
		indexes, _ := filepath.Glob(filepath.Join(saved.destination, "backup-*.json"))
		return len(indexes) > 0
	}, time.Minute, 50*time.Millisecond)
	return saved
}

// restoreFrom loses all but the PoST data, and then follows docs/operations/backups.md.
func (f *farm) restoreFrom(saved scheduledBackup, restoreDatabase func()) {
	f.replaceDir(func(dir string) {
		require.NoError(f.t, os.Mkdir(dir, 0o711))
		harness.Shell(f.t, `mv "$@"`, filepath.Join(f.dir, "post"), dir)
	})
	restoreDatabase()
	f.command("identity", "backup", "restore", saved.destination, "--key", saved.key)
	f.resume()
}

// restoreScheduledBackup lets the node go on signing after its last backup.
func (f *farm) restoreScheduledBackup(restoreDatabase func()) {
	saved := f.scheduleBackup()
	f.w.awaitMoment(f.randomMoment())
	f.restoreFrom(saved, restoreDatabase)
}

func (f *farm) createDatabase() { harness.Stdout(f.t, "node", "migrate", "--data-dir", f.dir) }

func (f *farm) restoreFromNothing() { f.restoreScheduledBackup(f.createDatabase) }

// The database is restored too, because a node without its PoET registration cannot sign the lost ATX again.
func restoreScheduledWithStalePeer(w *world) {
	f := w.newFarm(1, 1)
	f.settle()
	saved := f.scheduleBackup()
	w.awaitEndOfRegistration()
	f.backUp()
	f.settle()
	f.restoreFrom(saved, func() { f.restorePart("postgres") })
	f.startBesideStalePeer()
	f.settle()
}
