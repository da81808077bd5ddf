package guard

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// faulty is generated, with a connection that may change the tables.
func faulty(t *testing.T) (n *node, g *Guard, admin *store.DB) {
	url := storetest.URL(t, schema)
	n = newNode(t, storetest.Open(t, url, "activation"), new(layerClock))
	require.NoError(t, journal.New(n.dir).Generated(t.Context(), a, b))
	return n, n.start(), storetest.Open(t, url, "")
}

func (n *node) signFails(g *Guard, r signing.Request, fault any) {
	n.t.Helper()
	defer n.clock.layer.Store(n.clock.layer.Load())
	n.reach(g, r)
	results, err := g.Sign(n.t.Context(), []Item{{a, r}})
	require.Error(n.t, err, fault)
	require.Empty(n.t, results, fault)
}

func TestSign_NothingWhileATableFails(t *testing.T) {
	t.Parallel()
	n, g, admin := faulty(t)
	var last signing.SignATXv1
	for i, fault := range []storetest.Fault{
		storetest.MissingFunction("activation.atxs_of"), storetest.Missing("activation.lease"),
		storetest.Missing("activation.signing_records"), storetest.Full("activation.signing_records"),
		storetest.Full("activation.audit"),
	} {
		epoch := wire.EpochID(i + 1)
		last = after(last, epoch, 1)
		fault.During(t, admin, func() { n.signFails(g, last, fault) })
		require.Equal(t, []Outcome{Signed, Refused}, n.sign(g, last, atx(epoch, 2)), fault)
	}
}

func TestSign_NothingWhileTheJournalFails(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	for i, name := range []string{journal.File, "lock"} {
		path, layer := filepath.Join(n.dir, journal.Dir, name), wire.LayerID(i+1)
		require.NoError(t, os.Rename(path, path+".aside"))
		require.NoError(t, os.Mkdir(path, 0o700))
		n.signFails(g, ballot(layer, 1), name)
		require.ErrorContains(t, g.Reconcile(t.Context(), true), "must be writable")
		require.NoError(t, os.Remove(path))
		require.NoError(t, os.Rename(path+".aside", path))
		require.Equal(t, []Outcome{Signed}, n.sign(g, ballot(layer, 2)), name)
	}
}

// A newer release that runs beside this one may halt an identity for a new reason.
func TestSign_NothingWithAnUnknownReason(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	_, err := n.db.Exec(t.Context(), `UPDATE signing_records SET reason = 'of_a_newer_release'`)
	require.NoError(t, err)
	n.signFails(g, ballot(1, 1), "unknown reason")
	require.ErrorIs(t, g.Reconcile(t.Context(), true), signing.ErrRecord)
}

func TestSign_NothingWithADamagedRow(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	_, err := n.db.Exec(t.Context(), `UPDATE signing_records SET marks = '\xff'`)
	require.NoError(t, err)
	n.signFails(g, ballot(1, 1), "damaged marks")
}

func TestSign_NothingWhileThePlaceOfTheDatabaseIsUnknown(t *testing.T) {
	t.Parallel()
	n, _, admin := faulty(t)
	g, fault := n.process(keys...), storetest.Missing("activation.signing_database")
	fault.During(t, admin, func() { n.signFails(g, ballot(1, 1), fault) })
	g.cfg.DatabaseDir = filepath.Join(n.dir, "missing")
	n.signFails(g, ballot(1, 1), "missing directory")
}

// A stored ATX may show that another node has signed.
func TestState_StaysWhileATXsAreUnreadable(t *testing.T) {
	t.Parallel()
	n, g, admin := faulty(t)
	fault := storetest.MissingFunction("activation.atxs_of")
	fault.During(t, admin, func() {
		_, err := g.Export(t.Context(), a)
		require.Error(t, err)
		require.Error(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, nil))
	})
	require.Equal(t, signing.Guarded, n.reason())

	require.NoError(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, nil))
	n.reconcile(g, true)
	n.clock.layer.Add(listenLayers)
	fault.During(t, admin, func() { require.Error(t, g.Reconcile(t.Context(), true)) })
	require.Equal(t, signing.Imported, n.reason())
	n.reconcile(g, true)
	require.Equal(t, signing.Guarded, n.reason())
}

func TestWitness_HaltsAlsoIfTheCommitFails(t *testing.T) {
	t.Parallel()
	n, g, admin := faulty(t)
	storetest.Full("activation.signing_records").During(t, admin, func() {
		require.Error(t, g.Witness(t.Context(), sighting(ballot(1, 1), true)))
	})
	require.Equal(t, []Outcome{Inactive}, n.sign(n.process(keys...), ballot(2, 1)))
}

// clone leaves what the clone of a virtual machine finds: the same inodes, and records of another machine.
func (n *node) clone() {
	n.load(n.dump(), false)
	content, err := os.ReadFile(n.file())
	require.NoError(n.t, err)
	const start = 8 // after the length and the checksum
	end := start + binary.BigEndian.Uint32(content)
	header := bytes.Replace(content[start:end], []byte(`"machine":"`), []byte(`"machine":"other`), 1)
	binary.BigEndian.PutUint32(content, uint32(len(header)))
	binary.BigEndian.PutUint32(content[4:], crc32.Checksum(header, crc32.MakeTable(crc32.Castagnoli)))
	require.NoError(n.t, os.WriteFile(n.file(), slices.Concat(content[:start], header, content[end:]), 0o600))
}

func TestClone_OfAMachineWithItsDatabaseHalts(t *testing.T) {
	t.Parallel()
	n, _ := generated(t)
	n.clone()
	require.Equal(t, []Outcome{Signed}, n.sign(n.start(), ballot(1, 1)),
		"replicas with an external database may share the keys")
	n.clone()
	g := n.process(keys...)
	g.cfg.DatabaseDir = t.TempDir()
	require.Equal(t, []Outcome{Inactive}, n.sign(g, ballot(2, 1)))
	require.Equal(t, signing.Copied, n.reason())
}

func TestDiskWait_CountsOnlyTheJournal(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	require.NoError(t, g.journal.Update(t.Context(), func(*journal.Tx) error {
		require.Positive(t, g.DiskWait())
		return nil
	}))
	require.NoError(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, func(pgx.Tx) error {
		require.Zero(t, g.DiskWait(), "it waits for Postgres")
		return nil
	}))
	require.Equal(t, signing.Imported, n.reason())
}
