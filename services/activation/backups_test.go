package activation

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/fakes3"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/backups"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// vault is a destination of backups, with the key that opens them.
type vault struct {
	t        *testing.T
	address  string
	key      *age.X25519Identity
	interval time.Duration
	// forbidsDeletion lets the server refuse to delete objects.
	forbidsDeletion atomic.Bool
}

func newVault(t *testing.T) *vault {
	needs.Time(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	key, err := age.GenerateX25519Identity()
	require.NoError(t, err)
	v := &vault{t: t, key: key, interval: 100 * time.Millisecond}
	bucket := fakes3.New()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete && v.forbidsDeletion.Load() {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		bucket.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	v.address = "s3://backups/farm?endpoint=" + server.URL
	return v
}

// newNode starts an empty node that backs up to the vault.
func (v *vault) newNode() *owner {
	return newOwner(v.t, v.t.TempDir(), newDatabase(v.t), func(s *setup) {
		s.config.Backup = settings.Backup{
			Destination: v.address, Recipients: []string{v.key.Recipient().String()}, Interval: v.interval,
		}
	})
}

// await returns the first identity of the newest backup, when it fulfils a condition.
func (v *vault) await(reached func(backup.Identity) bool) backup.Identity {
	var archive *backup.Archive
	require.Eventually(v.t, func() bool {
		archive, _ = backup.Load(v.t.Context(), v.address, []age.Identity{v.key})
		return archive != nil && reached(archive.Identities[0])
	}, time.Minute, 20*time.Millisecond)
	return archive.Identities[0]
}

func hasSigned(i backup.Identity) bool { return len(i.Records.Signed) > 0 }

func (o *owner) generateOnceAccepted() {
	require.Eventually(o.t, func() bool {
		_, err := o.importKey(nil)
		return err == nil
	}, time.Minute, 20*time.Millisecond)
	require.True(o.t, o.imported(o.transfer(nil, true)))
}

func (o *owner) awaitBackupResult(matches func(read.BackupResult) bool) (all []read.BackupResult) {
	require.Eventually(o.t, func() bool {
		all, _ = read.RecentBackups(o.t.Context(), o.deps.DB)
		return slices.ContainsFunc(all, matches)
	}, time.Minute, 20*time.Millisecond)
	return all
}

func (o *owner) awaitBackupError(text string) []read.BackupResult {
	return o.awaitBackupResult(func(r read.BackupResult) bool { return strings.Contains(r.Error, text) })
}

func (o *owner) createBackup() (contract.WrittenBackup, error) {
	return bus.Request(o.t.Context(), o.conn, contract.CreateBackup(), contract.None{})
}

func TestBackup_OnRequestHasTheLatestSignature(t *testing.T) {
	v := newVault(t)
	v.interval = time.Hour
	node := v.newNode()
	_, err := node.createBackup()
	require.ErrorContains(t, err, "no keys")
	node.generateOnceAccepted()
	_, err = node.createBackup()
	require.NoError(t, err)

	require.True(t, node.signs(1), "a signature makes no backup due")
	written, err := node.createBackup()
	require.NoError(t, err)
	require.EqualValues(t, 1, written.Keys)
	archive, err := backup.Load(t.Context(), written.Address, []age.Identity{v.key})
	require.NoError(t, err)
	require.True(t, hasSigned(archive.Identities[0]))
	require.True(t, archive.Identities[0].Records.Stale)

	for range 10 {
		if _, err = node.createBackup(); err != nil {
			break
		}
	}
	require.ErrorContains(t, err, "too many backups")
}

func TestBackup_ReportsThatOldOnesCannotBeDeleted(t *testing.T) {
	v := newVault(t)
	v.interval = 20 * time.Millisecond
	v.forbidsDeletion.Store(true)
	node := v.newNode()
	node.generateOnceAccepted()
	results := node.awaitBackupError("old backups were not deleted")
	protectsKey := func(r read.BackupResult) bool { return slices.Contains(r.Identities, node.key.NodeID()) }
	require.True(t, slices.ContainsFunc(results, protectsKey), "the new backup still counts")
}

func TestBackup_EmptyNodeWaitsForItsKeys(t *testing.T) {
	v := newVault(t)
	lost := v.newNode()
	id := lost.key.NodeID()
	lost.generateOnceAccepted()
	require.True(t, lost.signs(1))
	saved := v.await(hasSigned)
	require.True(t, lost.signs(2), "a backup retires nothing")
	lost.stop()

	empty := v.newNode()
	empty.awaitBackupError(backups.ErrKeysLost.Error())
	empty.key = signing.NewKey([32]byte{8})
	_, err := empty.importKey(nil)
	require.ErrorContains(t, err, backups.ErrKeysLost.Error(), "a new key under the old name")

	empty.key = saved.Key.Key
	stale, err := saved.Records.Encode()
	require.NoError(t, err)
	require.True(t, empty.imported(empty.transfer(stale, false)))
	require.Equal(t, signing.Confirmed, empty.reason(t, id), "unlike an import, this always needs a witness")
	empty.awaitBackupResult(func(r read.BackupResult) bool { return slices.Contains(r.Identities, id) })

	empty.stop()
	empty.database.clock.Elapse(time.Hour)
	results, err := read.RecentBackups(t.Context(), empty.deps.DB)
	require.NoError(t, err)
	require.Empty(t, results, "old evidence does not count")
}

func TestBackup_RestoreHaltsAndNeverUndoesAMove(t *testing.T) {
	v := newVault(t)
	original := v.newNode()
	id := original.key.NodeID()
	original.generateOnceAccepted()
	require.True(t, original.signs(1))
	active := v.await(hasSigned)
	require.Equal(t, "data", active.Options.Placement)
	_, err := original.retire()
	require.NoError(t, err)
	retired := v.await(func(i backup.Identity) bool { return i.Retired })

	node := newOwner(t, t.TempDir(), newDatabase(t))
	node.stop()
	transfer := NewTransfer(&node.cfg, node.deps.DB, node.deps.Now)
	require.ErrorIs(t, transfer.Import(t.Context(), &active.Records), records.ErrStale)
	restore := func(identity backup.Identity) *signing.Record {
		require.NoError(t, transfer.Restore(t.Context(), identity))
		record, err := guard.Stored(t.Context(), node.deps.DB, id)
		require.NoError(t, err)
		return record
	}
	record := restore(active)
	require.Equal(t, signing.Copied, record.Reason)
	require.Equal(t, signing.Conflict, record.Check(signing.Slot{Kind: signing.SlotBallot, Major: 1}, wire.Hash32{1}))
	require.Equal(t, signing.Retired, restore(retired).State())
	require.Equal(t, signing.Retired, restore(active).State())
}

func TestBackup_DirectoryMustExistOnAnotherFileSystem(t *testing.T) {
	v := newVault(t)
	v.address = filepath.Join(t.TempDir(), "unmounted")
	node := v.newNode()
	node.awaitBackupError("no such file")
	_, err := node.importKey(nil)
	require.ErrorContains(t, err, backups.ErrUnread.Error())

	require.NoError(t, os.Mkdir(v.address, 0o700))
	node.generateOnceAccepted()
	require.Len(t, node.awaitBackupError(backups.ErrSameFileSystem.Error()), 1, "there is no success")
	_, err = node.createBackup()
	require.ErrorContains(t, err, backups.ErrSameFileSystem.Error())
}

// A replica has no file with the progress of the identities that another replica holds.
func TestBackup_HasTheRegistrationOfTheDatabase(t *testing.T) {
	needs.Time(t)
	stopped := func() Transfer {
		node := newOwner(t, t.TempDir(), newDatabase(t))
		node.stop()
		return NewTransfer(&node.cfg, node.deps.DB, node.deps.Now)
	}
	from, to := stopped(), stopped()
	file := keyfile.Identity{Name: "a.key", Key: signing.NewKey([32]byte{7})}
	for _, insert := range []string{
		`challenges (node_id, publish_epoch, sequence, previous, positioning, poet_ref, member_nodes, member_index)
			VALUES ($1, 3, 1, $1, $1, $1, $1, 0)`,
		`registrations VALUES ($1, 'http://poet', $1, $1, '2', 5)`,
		`niposts VALUES ($1, 1, $1, 1, 1, 4, 1, substr($1::bytea, 9))`,
		`initial_posts VALUES ($1, 1, $1, -1, $1, 4, $1, -1)`,
		`initializations VALUES ($1, $1, 4, true)`,
		`identity_options VALUES ($1, 'a.key', 4, '\x00000000'::bytea || substr($1::bytea, 13), 'rack')`,
	} {
		_, err := from.DB.Exec(t.Context(), "INSERT INTO "+insert, file.Key.NodeID())
		require.NoError(t, err)
	}
	archived := func(node Transfer) backup.Identity {
		archive, err := node.Archive(t.Context(), []keyfile.Identity{file}, time.Time{})
		require.NoError(t, err)
		return archive.Identities[0]
	}
	saved := archived(from)
	require.Len(t, saved.Records.Progress.Registrations, 1)
	require.Empty(t, saved.Records.Progress.Challenge.PoetRef, "the backup lacks that proof")
	require.NotEmpty(t, saved.Options.Coinbase)
	require.NoError(t, to.Restore(t.Context(), saved))
	require.Equal(t, saved, archived(to))
}
