package cli

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// Version 0.3.0 has written these files, in a standalone network whose identities local and b had earned until layer
// 74. The directory node is a part of its data directory, and export.json has the records of local. Never rewrite them
// with a later version.
const unpublished = "testdata/0.3.0/"

// unpublishedNode returns a copy of the recorded data directory.
func unpublishedNode(t *testing.T) string {
	dir := place(t)
	require.NoError(t, os.CopyFS(dir, os.DirFS(unpublished+"node")))
	for _, name := range []string{"local.key", "b.key"} {
		require.NoError(t, os.Chmod(filepath.Join(dir, keyfile.Dir, name), 0o600))
	}
	return dir
}

// treeOf returns the time of the last change, and the content, of everything in a directory.
func treeOf(t *testing.T, dir string) map[string]string {
	tree := make(map[string]string)
	require.NoError(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		require.NoError(t, err)
		tree[path] = info.ModTime().String()
		if !info.IsDir() {
			tree[path] += logged(t, path)
		}
		return nil
	}))
	return tree
}

func TestUnpublished_DataDirectoryIsRefusedUntouched(t *testing.T) {
	dir := unpublishedNode(t)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "postgres"), 0o700))
	before := treeOf(t, dir)
	for _, args := range [][]string{
		{"standalone", "--identities", "3"},
		{"run"},
		{"node", "migrate"},
		{"node", "migrate", "--upgrade-postgres"},
		{"identity", "create"},
		{"identity", "export", "b", filepath.Join(t.TempDir(), "b.json")},
		{"identity", "import", unpublished + "export.json", "--yes"},
		{"identity", "resume", "--all", "--yes"},
	} {
		require.Contains(t, commandsOf(t, "--data-dir", dir)(exitError, args...), version.WayForward, args)
		require.Equal(t, before, treeOf(t, dir), args)
	}
}

func TestUnpublished_DatabaseIsRefusedUntouched(t *testing.T) {
	url := storetest.URL(t)
	db := storetest.Open(t, url, "")
	require.NoError(t, store.Exec(t.Context(), db, logged(t, unpublished+"database.sql")))
	relations := func() []string {
		all, err := store.Query[string](t.Context(), db,
			"SELECT concat(relname, relacl) FROM pg_class ORDER BY 1").All()
		require.NoError(t, err)
		return all
	}
	before := relations()
	dir := place(t)
	prepared(t, dir)

	command := commandsOf(t, "--data-dir", dir, "--database", url)
	require.Contains(t, command(exitError, "node", "migrate"), version.WayForward)
	require.Contains(t, command(exitError, "identity", "resume", "--all", "--yes"), version.WayForward)
	require.Equal(t, before, relations())
}

func TestUnpublished_KeysAndExportsAreImported(t *testing.T) {
	dir := unpublishedNode(t)
	require.NoError(t, os.RemoveAll(filepath.Join(dir, keyfile.Dir, "signing")))
	url := storetest.URL(t)
	command := commandsOf(t, "--data-dir", dir, "--database", url)
	command(exitOK, "node", "migrate")
	command(exitOK, "identity", "import", unpublished+"export.json", "--yes")

	progress, err := store.Query[string](t.Context(), storetest.Open(t, url, ""), `
		SELECT format('%s %s, ATX %s, round %s', state, reason, left(encode(atx, 'hex'), 8), round)
		FROM activation.signing_records
		JOIN activation.awaited_atxs USING (node_id)
		JOIN activation.registrations USING (node_id)
		WHERE marks <> ''`).All()
	require.NoError(t, err)
	require.Equal(t, []string{"listening imported, ATX a72248e7, round 7"}, progress)

	withoutRecords := command(exitError, "identity", "export", "b", filepath.Join(t.TempDir(), "b.json"))
	require.Contains(t, withoutRecords, "it is listening")
}

func TestUnpublished_LabelsAreValid(t *testing.T) {
	dir := filepath.Join(unpublishedNode(t), "post", "local")
	commandsOf(t)(exitOK, "post", "verify", "--dir", dir, "--preset", "standalone", "--percent", "100")
}

func TestUnpublished_CheckpointIsRestored(t *testing.T) {
	server := httptest.NewServer(http.FileServer(http.Dir(unpublished)))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `{"preset": "standalone", "smeshery": {"targets": ["state"]},
		"genesis": {"genesis-time": "2027-01-02T00:56:57Z"}, "recovery": {"recovery-uri": %q, "recovery-layer": 80}}`,
		server.URL+"/checkpoint.json"), 0o600))
	url := storetest.URL(t)
	commandsOf(t, "--data-dir", place(t))(exitOK, "node", "migrate", "--database", url, "--config", file)

	restored, err := store.Query[string](t.Context(), storetest.Open(t, url, ""), `
		SELECT format('%s ATXs, %s smidge', (SELECT count(*) FROM activation.atxs), balance) FROM state.accounts`).All()
	require.NoError(t, err)
	require.Equal(t, []string{"8 ATXs, 25313629989018 smidge"}, restored)
}
