//go:build history

package compatibility

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// Release 0.4.0 has written these files, in a standalone network whose identities local and b had earned until layer
// 20. The directory node is its data directory without Postgres and NATS. export.json has the records of local, and
// age.key opens the backup.
const (
	recorded        = "testdata/0.4.0/"
	recordedHistory = "4 ATXs, 10 ballots, 5 blocks, 10 rewards, 2388090467165 smidge"
)

func TestRecorded_FilesOfReleasesAreUnchanged(t *testing.T) {
	last := released(t)
	walk := func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			require.Equal(t, read(t, last, path), read(t, working, path), "a release has written %s", path)
		}
		return err
	}
	for _, dir := range []string{"app/cli/testdata/0.3.0", "internal/testutil/compatibility/testdata"} {
		if err := fs.WalkDir(last, dir, walk); !errors.Is(err, fs.ErrNotExist) { // 0.4.0 has only the first
			require.NoError(t, err)
		}
	}
}

// recordedNode returns a copy of the recorded data directory, without some of its entries.
func recordedNode(t *testing.T, without ...string) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.Chmod(filepath.Dir(dir), 0o711)) // Postgres may run as another user
	require.NoError(t, os.CopyFS(dir, os.DirFS(recorded+"node")))
	for _, name := range []string{"identities/local.key", "identities/b.key", "wallet.json"} {
		require.NoError(t, os.Chmod(filepath.Join(dir, name), 0o600))
	}
	for _, name := range without {
		require.NoError(t, os.RemoveAll(filepath.Join(dir, name)))
	}
	return dir
}

func smeshery(t *testing.T, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	out, err := os.Create(filepath.Join(dir, "out"))
	require.NoError(t, err)
	defer out.Close()
	code := cli.Main(args, out, out)
	printed := read(t, os.DirFS(dir), "out")
	require.Zero(t, code, "%v: %s", args, printed)
	return printed
}

// emptyDatabase returns the URL of a migrated database.
func emptyDatabase(t *testing.T) string {
	t.Helper()
	url := storetest.URL(t)
	smeshery(t, "node", "migrate", "--database", url)
	return url
}

func requireHistory(t *testing.T, url string) {
	t.Helper()
	history, err := store.Query[string](t.Context(), connect(t, url), `
		SELECT format('%s ATXs, %s ballots, %s blocks, %s rewards, %s smidge',
			(SELECT count(*) FROM activation.atxs), (SELECT count(*) FROM consensus.ballots),
			(SELECT count(*) FROM state.blocks), (SELECT count(*) FROM state.rewards),
			(SELECT max(balance) FROM state.accounts))`).One()
	require.NoError(t, err)
	require.Equal(t, recordedHistory, history)
}

// requireSigned requires that the signing record of local has the last ATX and the last ballot of its export.
func requireSigned(t *testing.T, url string) {
	t.Helper()
	var export struct {
		Identity string
		Signed   []struct{ Kind, Hash string }
	}
	require.NoError(t, json.Unmarshal([]byte(read(t, os.DirFS(recorded), "export.json")), &export))
	marks, err := store.Query[[]byte](t.Context(), connect(t, url),
		"SELECT marks FROM activation.signing_records WHERE node_id = decode($1, 'hex')", export.Identity).One()
	require.NoError(t, err)
	var found []string
	for _, slot := range export.Signed {
		if strings.Contains(hex.EncodeToString(marks), slot.Hash) {
			found = append(found, slot.Kind)
		}
	}
	require.Subset(t, found, []string{"atx", "ballot"})
}

func TestRecorded_DatabaseIsMigrated(t *testing.T) {
	dir := recordedNode(t, "identities/signing")
	smeshery(t, "node", "migrate", "--data-dir", dir, "--restore-dump", recorded+"node.dump")
	server, err := postgres.Start(t.Context(), postgres.Config{Dir: filepath.Join(dir, postgres.Dir)})
	require.NoError(t, err)
	defer server.Stop(t.Context())
	requireHistory(t, server.URL(server.Database()))
	requireSigned(t, server.URL(server.Database()))
}

func TestRecorded_JournalRepairsAnEmptyDatabase(t *testing.T) {
	url := emptyDatabase(t)
	smeshery(t, "identity", "resume", "--all", "--yes", "--data-dir", recordedNode(t), "--database", url)
	requireSigned(t, url)
}

func TestRecorded_ExportIsImported(t *testing.T) {
	url := emptyDatabase(t)
	dir := recordedNode(t, "identities/signing")
	smeshery(t, "identity", "import", recorded+"export.json", "--yes", "--data-dir", dir, "--database", url)
	requireSigned(t, url)
}

func TestRecorded_BackupIsRestored(t *testing.T) {
	url := emptyDatabase(t)
	dir := recordedNode(t, "identities")
	smeshery(t, "identity", "backup", "restore", recorded+"backups", "--key", recorded+"age.key",
		"--data-dir", dir, "--database", url)
	requireSigned(t, url)
	for _, name := range []string{"identities/local.key", "identities/b.key"} {
		require.Equal(t, read(t, os.DirFS(recorded+"node"), name), read(t, os.DirFS(dir), name))
	}
}

func TestRecorded_SnapshotIsImported(t *testing.T) {
	url := emptyDatabase(t)
	smeshery(t, "node", "snapshot", "import", recorded+"snapshot.db.zst",
		"--config", recorded+"node/network.json", "--data-dir", t.TempDir(), "--database", url)
	requireHistory(t, url)
}

func TestRecorded_LabelsAndWalletOpen(t *testing.T) {
	dir := recordedNode(t)
	labels, err := filepath.Glob(filepath.Join(dir, "post", "*", "postdata_0.bin"))
	require.NoError(t, err)
	require.Len(t, labels, 2)
	for _, file := range labels {
		smeshery(t, "post", "verify", "--dir", filepath.Dir(file), "--preset", "standalone", "--percent", "100")
	}
	require.Contains(t, smeshery(t, "wallet", "address", "--data-dir", dir),
		"standalone1qqqqqqpszgxzanz37s7fc69x75k9ydnfzdkgdugcl5lzg")
}
