package chaos

import (
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// goBackToGoSpacemesh follows docs/operations/snapshots.md, and returns the new data directory. That program never runs
// on it. The history is the founder's, because the farm may have pruned its own.
func (f *farm) goBackToGoSpacemesh() string {
	f.awaitActive()
	f.stop()
	f.exportIdentities()
	f.w.passLayers(1) // the founder stores what they have signed last
	dir := f.t.TempDir()
	historytest.WriteNode(f.t, dir, f.w.params.Genesis, f.keys...)
	harness.Stdout(f.t, "node", "snapshot", "export", filepath.Join(dir, gospacemesh.StateFile), "--for-go-spacemesh",
		"--data-dir", f.w.founder.Dir, "--config", f.w.config)
	harness.Shell(f.t, `mv "$@"`, filepath.Join(f.dir, "post"), dir)
	return dir
}

// importDirectory follows docs/operations/importing.md.
func (f *farm) importDirectory() {
	old := f.goBackToGoSpacemesh()
	f.replaceDir(func(dir string) { harness.Stdout(f.t, "node", "migrate", "--data-dir", dir) })
	f.command("identity", "import", old, "--post", "move", "--yes")
}

// importPack follows docs/operations/importing.md. The running node has a key of its own, which is removed afterwards.
func (f *farm) importPack() {
	old := f.goBackToGoSpacemesh()
	pack := filepath.Join(f.t.TempDir(), "farm.json")
	harness.Stdout(f.t, "identity", "pack", old, "--config", f.w.config, "--out", pack)
	f.replaceDir(func(dir string) {
		require.NoError(f.t, os.Mkdir(dir, 0o700))
		harness.Shell(f.t, `mv "$@"`, filepath.Join(old, "post"), dir)
	})
	f.node = f.launch(f.w.config, f.dir, "--identities", "1", "--post-init-keys", "none")
	own, err := keyfile.Load(filepath.Join(f.dir, keyfile.Dir))
	require.NoError(f.t, err)
	harness.Stdout(f.t, "identity", "import", pack, "--data-dir", f.dir, "--yes")
	f.w.awaitMoment(f.randomMoment())
	f.remove(filepath.Join(keyfile.Dir, own[0].Name))
}
