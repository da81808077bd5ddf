package guard

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

// A base backup is taken, a ballot is signed, and the backup is promoted under the running process.
func TestFailover_WithLostCommits(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	primary := storetest.Server(t, t.TempDir(), map[string]string{"fsync": "off"})
	require.NoError(t, store.Migrate(t.Context(), primary.URL(primary.Database()), schema))
	n := newNode(t, storetest.Open(t, primary.URL(primary.Database()), "activation"), new(layerClock))
	g := n.process(keys...)
	require.NoError(t, g.Generated(t.Context(), a))
	before, other := n.dump().place, n.replica().start()
	standby := storetest.Server(t, storetest.BaseBackup(t, primary), map[string]string{"fsync": "off"})
	require.Equal(t, []Outcome{Signed}, n.sign(g, ballot(1, 1)))

	storetest.Promote(t, standby)
	n.db = storetest.Open(t, standby.URL(primary.Database()), "activation")
	g.deps.DB, other.deps.DB = n.db, n.db
	n.clock.layer.Store(1)
	results, err := other.Sign(t.Context(), []Item{{a, ballot(1, 2)}})
	require.NoError(t, err)
	require.Equal(t, []Outcome{Closed}, outcomes(results), "neither its journal nor the database has the ballot")
	require.Equal(t, []Outcome{Refused, Signed, Signed}, n.sign(g, ballot(1, 2), hare(2, 0, 1), atx(1, 1)))
	n.reconcile(g, true)
	require.NotEqual(t, before, n.dump().place, "it has another timeline")
	require.Equal(t, signing.Guarded, n.reason())
	var repairs int
	require.NoError(t, n.db.QueryRow(t.Context(), "SELECT count(*) FROM audit WHERE event = 'repaired'").Scan(&repairs))
	require.Equal(t, 1, repairs)
}

// The machine of the primary and of a signer is lost. The rows are ahead of the other replica's journal.
func TestFailover_NeedsNoOperatorAndNoOtherReplica(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	other := n.replica().start()
	n.sign(g, ballot(1, 1))
	require.NoError(t, store.InTx(t.Context(), n.db, func(tx pgx.Tx) error {
		_, err := lockRows(t.Context(), tx, []wire.NodeID{a, b})
		n.reconcile(other, true) // following needs no lock
		return err
	}))
	n.sign(g, ballot(2, 1))
	n.load(n.dump(), false)
	n.reconcile(other, true)
	require.Equal(t, []Outcome{Refused, Signed}, n.sign(other, ballot(2, 2), ballot(3, 1)))
	require.Zero(t, testutil.ToFloat64(other.deps.Metrics.Repairs.WithLabelValues(metrics.File)), "it is no accident")
}

func TestRestore_OfOneCopyHealsWithoutOperator(t *testing.T) {
	t.Parallel()
	for name, restore := range map[string]func(*node, dump, archive){
		"dump":             func(n *node, d dump, _ archive) { n.load(d, false) },
		"database volume":  func(n *node, d dump, _ archive) { n.load(d, true) },
		"empty database":   func(n *node, _ dump, _ archive) { n.load(dump{}, false) },
		"archive of keys":  func(n *node, _ dump, k archive) { n.unpack(k, false) },
		"volume of keys":   func(n *node, _ dump, k archive) { n.unpack(k, true) },
		"only key files":   func(n *node, _ dump, _ archive) { n.unpack(archive{}, false) },
		"unreadable bytes": func(n *node, _ dump, _ archive) { n.unpack(archive{content: []byte("?")}, false) },
	} {
		for _, restarts := range []bool{false, true} {
			n, g := generated(t)
			d, k := n.dump(), n.archive()
			require.Equal(t, []Outcome{Signed, Signed}, n.sign(g, ballot(1, 1), atx(1, 1)))
			restore(n, d, k)
			if restarts {
				g = n.start()
			}
			require.Equal(t, []Outcome{Refused, Refused, Signed, Signed, Signed},
				n.sign(g, ballot(1, 2), atx(1, 2), atx(1, 1), ballot(2, 1), after(atx(1, 1), 2, 1)), name)
		}
	}
}

func TestRestore_OfBothHalts(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, schema)
	n := newNode(t, storetest.Open(t, url, "activation"), new(layerClock))
	g := n.process(keys...)
	require.NoError(t, g.Generated(t.Context(), a))
	require.Equal(t, []Outcome{Signed}, n.sign(g, atx(1, 1)))
	n.clock.layer.Store(9)

	n.unpack(n.archive(), false)
	n.db = storetest.Open(t, storetest.Copy(t, url), "activation")
	for range 2 { // a restart confirms nothing
		g = n.start()
		n.pass(g, 3)
		require.Equal(t, signing.Copied, n.reason())
		require.Equal(t, []Outcome{Inactive, Signed}, n.sign(g, ballot(99, 1), signing.SignPoet{}))
	}
	_, err := g.Export(t.Context(), a)
	require.ErrorIs(t, err, ErrIncomplete)

	halted, err := g.InStates(t.Context(), signing.Halted)
	require.NoError(t, err)
	require.Equal(t, []wire.NodeID{a}, halted)
	require.NoError(t, g.Resume(t.Context(), a)) // in layer 15
	require.NoError(t, g.Witness(t.Context(), sighting(atx(2, 1), false), sighting(ballot(14, 1), false)))
	require.Equal(t, []Outcome{Inactive, Signed}, n.sign(g, atx(3, 1), signing.SignPoet{}))
	n.pass(g, 2)
	require.Equal(t, []Outcome{Closed, Signed, Refused, Signed},
		n.sign(g, ballot(16, 1), ballot(17, 1), atx(2, 2), after(atx(2, 1), 3, 1)), "no ATX is lost")
}

func TestCopy_WithHardLinksHalts(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	require.Equal(t, []Outcome{Signed}, n.sign(g, ballot(1, 1)))
	twin := newNode(t, storetest.DB(t, schema), n.clock)
	twin.linkJournalOf(n)
	there := twin.process(keys...)
	there.cfg.DatabaseDir = t.TempDir()
	require.Equal(t, []Outcome{Inactive}, twin.sign(there, ballot(2, 2)))
	require.Equal(t, signing.Copied, twin.reason())

	n.load(dump{}, false)
	require.Equal(t, []Outcome{Signed}, n.sign(n.start(), ballot(2, 1)), "the original's journal is still in place")
}

func TestListening_EndsTwoLayersAfterSync(t *testing.T) {
	t.Parallel()
	n := newNode(t, storetest.DB(t, schema), new(layerClock))
	g := n.start()
	n.clock.layer.Store(20)
	n.pass(g, 1)
	n.reconcile(g, false)
	n.pass(g, 1)
	require.NoError(t, g.Witness(t.Context(), sighting(atx(3, 1), false)), "its last node has stopped long ago")
	require.Equal(t, signing.NoHistory, n.reason())
	require.Equal(t, []Outcome{Inactive}, n.sign(g, ballot(22, 1)))
	n.pass(g, 1)
	require.Equal(t, []Outcome{Signed, Refused}, n.sign(g, ballot(23, 1), atx(3, 2)))
}

func (n *node) storeATX(publish wire.EpochID) {
	_, err := n.db.Exec(n.t.Context(),
		`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version)
		VALUES ($2::bigint, sha256(int8send($2)), $2, $1::bytea, substr($1, 1, 24), 1, 0, 0, 0, 0, 1, 0, 0, 1)`,
		a[:], int64(publish))
	require.NoError(n.t, err)
}

// The key is added to a node that has synced its ATX before.
func TestListening_FindsStoredATX(t *testing.T) {
	t.Parallel()
	n := newNode(t, storetest.DB(t, schema), new(layerClock))
	n.clock.layer.Store(20)
	n.storeATX(4)
	n.start()
	require.Equal(t, signing.OtherSigner, n.reason())
}

func TestListening_FindsStoredATXAfterAWrongClock(t *testing.T) {
	t.Parallel()
	n := newNode(t, storetest.DB(t, schema), new(layerClock))
	n.clock.layer.Store(200)
	n.storeATX(4)
	n.start()
	n.clock.layer.Store(20)
	n.pass(n.start(), 3)
	require.Equal(t, signing.OtherSigner, n.reason())
}

func TestSign_LooksForAnATXThatWitnessMissed(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.storeATX(1)
	require.Equal(t, []Outcome{Inactive}, n.sign(g, atx(1, 1)))
}

func TestWitness_HaltsForWhatItHasNotSigned(t *testing.T) {
	t.Parallel()
	for _, foreign := range []signing.Request{atx(5, 2), atx(6, 1), ballot(20, 2), ballot(21, 1), hare(20, 3, 1)} {
		n, g := generated(t)
		n.clock.layer.Store(20)
		for _, own := range []signing.Request{
			atx(4, 1), after(atx(4, 1), 5, 1), ballot(20, 1), hare(20, 1, 1), hare(20, 2, 1),
		} {
			n.sign(g, own)
			require.NoError(t, g.Witness(t.Context(), sighting(own, true)))
		}
		require.Equal(t, signing.Guarded, n.reason())
		require.NoError(t, g.Witness(t.Context(), sighting(foreign, true)))
		require.Equal(t, []Outcome{Inactive}, n.sign(g, ballot(22, 1)), foreign.Slot())

		// The confirmation is wrong.
		require.NoError(t, g.Resume(t.Context(), a))
		require.NoError(t, g.Witness(t.Context(), sighting(ballot(22, 1), true)))
		n.pass(g, 3)
		require.Equal(t, signing.OtherSigner, n.reason())
	}
}

func TestImport_RefusesOutdatedRecords(t *testing.T) {
	t.Parallel()
	for name, learn := range map[string]func(*node, *Guard){
		"ballot": func(_ *node, g *Guard) { require.NoError(t, g.Witness(t.Context(), sighting(ballot(3, 1), false))) },
		"ATX":    func(n *node, _ *Guard) { n.storeATX(2) },
	} {
		n, g := generated(t)
		n.sign(g, atx(1, 1))
		old, err := g.Export(t.Context(), a)
		require.NoError(t, err)
		learn(n, g)
		require.ErrorIs(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: &old}, nil), ErrOutdated, name)
		_, err = g.Export(t.Context(), a)
		require.ErrorIs(t, err, ErrIncomplete, "another node has signed since")
		require.Equal(t, signing.Superseded, n.reason())
	}
}

func TestMalicious_IsFinal(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	before := n.dump()
	require.NoError(t, CancelTx(t.Context(), n.db, []wire.NodeID{a}))
	n.reconcile(g, true)
	n.load(before, false)
	require.ErrorIs(t, g.Resume(t.Context(), a), ErrMalicious)
	require.NoError(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, nil))
	require.Equal(t, signing.Malicious, n.reason())
}
