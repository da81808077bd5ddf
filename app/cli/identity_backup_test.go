package cli

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/blobstore"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// backupOf returns a destination with a backup of some key files of mainnet, and the flag that opens it.
func backupOf(t *testing.T, names ...string) (destination, keyFlag string) {
	params := network.Mainnet()
	options := backup.Options{Units: 7, Coinbase: address.Text(params.HRP, wire.Address{9: 1})}
	archive := &backup.Archive{Version: backup.Version}
	for i, name := range names {
		key := signing.NewKey([32]byte{byte(i)})
		doc := records.New(&params, key.NodeID(), time.Now())
		doc.Stale = true
		doc.Tags = tags.History{{Key: "customer", Value: "acme", Time: 1}, {Key: "customer", Value: "bolt", Time: 2}}
		archive.Identities = append(archive.Identities,
			backup.Identity{Name: name, Key: &backup.Key{Key: key}, Options: options, Records: *doc})
	}
	key, err := age.GenerateX25519Identity()
	require.NoError(t, err)
	keyFile := filepath.Join(t.TempDir(), "backup.key")
	require.NoError(t, os.WriteFile(keyFile, []byte(key.String()), 0o600))
	destination = t.TempDir()
	files, err := blobstore.Open(destination)
	require.NoError(t, err)
	recipients := backup.Recipients{key.Recipient().String()}
	_, err = backup.Destination{Store: files}.Append(t.Context(), new(backup.Head), archive, recipients)
	require.NoError(t, err)
	return destination, "--key=" + keyFile
}

func TestBackupManifest_PrintsOnlyOneKey(t *testing.T) {
	source, key := backupOf(t, "farm-0.k8s.key", "farm-1.k8s.key")
	command := commandsOf(t, key)
	manifest := command(exitOK, "identity", "backup", "manifest", source, "--only-key-of", "farm-1")
	require.Contains(t, manifest, `"farm-1-key"`)
	require.NotRegexp(t, `farm-0|-records|"Identity"`, manifest)
	require.Contains(t, command(exitError, "identity", "backup", "manifest", source, "--only-key-of", "farm-2"),
		"no Identity resource")
}

func TestBackupRestore_ReplacesNoKeyAndResumesNoMovedOne(t *testing.T) {
	needs.Time(t)
	source, key := backupOf(t, "a.key", "b.key")
	dir := t.TempDir()
	url := storetest.URL(t, node.Schemas()...)
	command := commandsOf(t, "--data-dir", dir, "--database", url)
	keys := filepath.Join(dir, keyfile.Dir)
	require.NoError(t, keyfile.Store(keys, keyfile.Identity{Name: "a.key", Key: signing.NewKey([32]byte{9})}))
	restore := []string{"identity", "backup", "restore", source, key, "--moved", "b.key"}
	require.Contains(t, command(exitError, restore...), "differs from the key in the backup")

	require.NoError(t, os.Rename(filepath.Join(keys, "a.key"), filepath.Join(keys, "new.key")))
	command(exitOK, restore...)
	command(exitOK, restore...)
	files, err := keyfile.Load(keys)
	require.NoError(t, err)
	require.Len(t, files, 3)
	require.Contains(t, command(exitOK, "identity", "resume", "--all", "--yes"), "confirmed for 1 identity")
	coinbase, err := store.Query[wire.Address](t.Context(), storetest.Open(t, url, ""),
		"SELECT coinbase FROM activation.identity_options WHERE key_file = 'a.key' AND units = 7").One()
	require.NoError(t, err)
	require.Equal(t, wire.Address{9: 1}, coinbase)
}

func TestBackupManifest_HasNoResourceForAMovedIdentity(t *testing.T) {
	source, key := backupOf(t, "farm-0.k8s.key", "farm-1.k8s.key")
	command := commandsOf(t, key)
	require.Contains(t, command(exitOK, "identity", "backup", "verify", source), "with 2 keys is intact")
	require.Contains(t, command(exitError, "identity", "backup", "manifest", source, "--moved", "fram-1.k8s.key"),
		"no such key file")
	manifest := command(exitOK, "identity", "backup", "manifest", source, "--moved", "farm-1.k8s.key")
	require.Contains(t, manifest, `"smeshery.io/set": "farm"`)
	require.Contains(t, manifest, `"customer": "bolt"`)
	require.Contains(t, manifest, `"farm-1-key"`)
	require.Contains(t, manifest, `"smeshery.io/retired": "true"`)
	identities, err := importer.Unpack([]byte(manifest))
	require.NoError(t, err)
	require.Len(t, identities, 1)
	require.Equal(t, "farm-0", identities[0].Name)
	require.Contains(t, string(identities[0].Records), `"stale":true`)
}
