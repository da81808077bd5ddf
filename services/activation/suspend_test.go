package activation

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// home is where a node's keys are, and the database that guards them.
type home struct{ keys, url, replica string }

func (h home) start(t *testing.T) *world {
	return start(t, network.Fastnet(), func(s *setup) {
		s.config.Identities, s.url, s.config.Replica = h.keys, h.url, h.replica
		s.config.LeaseTTL, s.config.Smeshing.InitKeys = 5*time.Second, noInitKeys
	})
}

// copied makes a directory as cp and rsync do.
func copied(t *testing.T, dir string) string {
	to := filepath.Join(t.TempDir(), "copy")
	command(t, "cp", "-a", dir, to)
	return to
}

func command(t *testing.T, name string, args ...string) {
	t.Helper()
	out, err := exec.Command(name, args...).CombinedOutput()
	require.NoError(t, err, string(out))
}

// copiedDatabase is what pg_basebackup and cp make of a database: it has the same ids.
func copiedDatabase(t *testing.T, url string) string {
	t.Helper()
	to := storetest.Copy(t, url)
	_, err := storetest.Open(t, to, "").Exec(t.Context(), `UPDATE activation.installation SET server =
		(SELECT system_identifier FROM pg_control_system()) || '/' || (SELECT oid FROM pg_database
		WHERE datname = current_database())`)
	require.NoError(t, err)
	return to
}

const marker = "installation.json"

// holds waits until a process holds as many identities: on a busy machine leases may lapse.
func holds(t *testing.T, w *world, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return len(w.keyring.Terms()) == n }, time.Minute, 10*time.Millisecond)
}

// A node that was copied, moved or restored holds no identity, however often it starts,
// until its operator has confirmed it; then it does at once.
func TestSuspended(t *testing.T) {
	accidents := map[string]struct {
		change func(t *testing.T, h *home)
		reason string
	}{
		"data directory copied": {func(t *testing.T, h *home) { h.keys = copied(t, h.keys) }, "was copied or moved"},
		"keys used with a new database": {func(t *testing.T, h *home) { h.url = storetest.URL(t, Schema()) },
			"have signed with another database"},
		"database restored from an older backup": {func(t *testing.T, h *home) {
			db := storetest.Open(t, h.url, "")
			_, err := db.Exec(t.Context(),
				`ALTER TABLE activation.audit DISABLE TRIGGER USER; DELETE FROM activation.audit`)
			require.NoError(t, err)
		}, "lacks rows that it had"},
		"database restored from a dump": {func(t *testing.T, h *home) {
			db := storetest.Open(t, h.url, "")
			_, err := db.Exec(t.Context(), `UPDATE activation.installation SET server = 'another'`)
			require.NoError(t, err)
		}, "the database was restored or copied"},
		"marker file damaged": {func(t *testing.T, h *home) {
			require.NoError(t, os.WriteFile(filepath.Join(h.keys, marker), []byte("{"), 0o600))
		}, "is damaged"},
		"database and marker file restored in place": {func(t *testing.T, h *home) {
			database, files := copiedDatabase(t, h.url), copied(t, h.keys)
			h.start(t).stop()
			h.url = database
			require.NoError(t, os.Remove(filepath.Join(h.keys, marker))) // as tar does
			command(t, "cp", "-a", filepath.Join(files, marker), h.keys)
		}, "is not the file that the database knows"},
		"database and marker file restored over the newer ones": {func(t *testing.T, h *home) {
			database, files := copiedDatabase(t, h.url), copied(t, h.keys)
			h.start(t).stop()
			h.url = database
			command(t, "cp", "-a", filepath.Join(files, marker), h.keys)
		}, "is not the file that the database knows"},
		"database copied, keys on a disk that both copies use": {func(t *testing.T, h *home) {
			database := copiedDatabase(t, h.url)
			h.start(t).stop()
			h.url = database
			_, err := storetest.Open(t, database, "").Exec(t.Context(), `INSERT INTO activation.audit (event, detail)
				SELECT 'lease_acquired', '' FROM generate_series(1, 100)`) // this copy ran, too
			require.NoError(t, err)
		}, "is not the file that the database knows"},
		"database copied, keys without their marker file": {func(t *testing.T, h *home) {
			h.url = copiedDatabase(t, h.url)
			require.NoError(t, os.Remove(filepath.Join(h.keys, marker)))
		}, "is missing, though the database has guarded these keys"},
	}
	for name, accident := range accidents {
		t.Run(name, func(t *testing.T) {
			keys, _ := identities(t, 3)
			h := home{keys: keys, url: storetest.URL(t, Schema())}
			for range 2 { // the second start finds itself as it was
				w := h.start(t)
				holds(t, w, 3)
				w.stop()
			}
			accident.change(t, &h)
			h.start(t).stop()
			w := h.start(t)
			require.Zero(t, len(w.keyring.Terms()))
			require.ErrorContains(t, w.Degraded(), accident.reason)
			require.ErrorContains(t, w.Stalled(), "smeshery identity quarantine --data-dir "+filepath.Dir(h.keys))
			require.NoError(t, ConfirmMoved(t.Context(), w.db))
			holds(t, w, 3)
			require.NoError(t, w.Degraded())
			w.stop()
			holds(t, h.start(t), 3)
		})
	}
}

// Processes that share a database may each have a copy of the keys, once it was confirmed.
func TestSuspended_ACopyWithTheSameDatabase(t *testing.T) {
	keys, _ := identities(t, 3)
	original := home{keys: keys, url: storetest.URL(t, Schema())}
	original.start(t).stop()
	replica := home{keys: copied(t, keys), url: original.url}
	w := replica.start(t)
	require.Zero(t, len(w.keyring.Terms()))
	require.NoError(t, ConfirmMoved(t.Context(), w.db))
	holds(t, w, 3)
	w.stop()
	holds(t, original.start(t), 3)
}

// Two copies of a database may have the same keys at hand, on a disk of their own. The
// second one signs nothing while the first one runs, whatever its operator confirms.
func TestSuspended_WhileAnotherNodeHasTheKeys(t *testing.T) {
	keys, _ := identities(t, 3)
	h := home{keys: keys, url: storetest.URL(t, Schema())}
	h.start(t).stop()
	other := home{keys: keys, url: copiedDatabase(t, h.url)}
	first := h.start(t)
	holds(t, first, 3)
	second := other.start(t)
	suspended := func(reason string) {
		t.Helper()
		_, err := bus.Request(t.Context(), second.supervisor, contract.AddIdentity(second.cfg.Replica),
			contract.AddIdentityRequest{Name: "a.key"})
		require.NoError(t, err, "it has the service check once more")
		require.Zero(t, len(second.keyring.Terms()))
		require.ErrorContains(t, second.Stalled(), reason)
	}
	require.NoError(t, ConfirmMoved(t.Context(), second.db))
	suspended("another node that runs signs with the keys of " + keys)
	holds(t, first, 3)
	require.NoError(t, first.Stalled())
	first.stop()
	suspended("smeshery identity quarantine") // the first one signed after the confirmation
	require.NoError(t, ConfirmMoved(t.Context(), second.db))
	holds(t, second, 3)
}

// A node that is killed between any two steps of a start is not a copy of itself.
func TestSuspended_NotAfterACrash(t *testing.T) {
	keys, _ := identities(t, 1)
	h := home{keys: keys, url: storetest.URL(t, Schema())}
	h.start(t).stop()
	// The database has marker filed the next file, which did not get its name: the old one stays.
	old := filepath.Join(filepath.Dir(keys), "old")
	require.NoError(t, os.Link(filepath.Join(keys, marker), old))
	h.start(t).stop()
	require.NoError(t, os.Rename(old, filepath.Join(keys, marker)))
	holds(t, h.start(t), 1)
}

// Processes that share a directory and a database replace the marker file for each other.
func TestSuspended_NotByItsOwnReplicas(t *testing.T) {
	keys, _ := identities(t, 3)
	h := home{keys: keys, url: storetest.URL(t, Schema())}
	first := h.start(t)
	h.replica = "second"
	for range 3 {
		w := h.start(t)
		require.NoError(t, w.Stalled())
		w.stop()
	}
	holds(t, first, 3)
	require.NoError(t, first.Stalled())
}
