package guard

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// reasons returns the reasons of both identities.
func (n *node) reasons() (both [2]signing.Reason) {
	for i, id := range []wire.NodeID{a, b} {
		record, err := Stored(n.t.Context(), n.db, id)
		require.NoError(n.t, err)
		both[i] = record.Reason
	}
	return both
}

func TestWitness_EvidenceAgainstAnActiveIdentityHaltsAll(t *testing.T) {
	t.Parallel()
	importFirst := func(t *testing.T, g *Guard) {
		require.NoError(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, nil))
	}
	exportFirst := func(t *testing.T, g *Guard) {
		_, err := g.Export(t.Context(), a)
		require.NoError(t, err)
	}
	for name, c := range map[string]struct {
		before   func(*testing.T, *Guard)
		seen     signing.Request
		expected [2]signing.Reason
	}{
		"active":             {nil, ballot(20, 1), [2]signing.Reason{signing.OtherSigner, signing.SuspectedClone}},
		"active, but old":    {nil, ballot(2, 1), [2]signing.Reason{signing.Guarded, signing.Guarded}},
		"listening":          {importFirst, ballot(20, 1), [2]signing.Reason{signing.OtherSigner, signing.Guarded}},
		"retired, and moved": {exportFirst, ballot(20, 1), [2]signing.Reason{signing.Superseded, signing.Guarded}},
	} {
		t.Run(name, func(t *testing.T) {
			n, g := generated(t)
			n.clock.layer.Store(20)
			if c.before != nil {
				c.before(t, g)
			}
			require.NoError(t, g.Witness(t.Context(), sighting(c.seen, true)))
			require.Equal(t, c.expected, n.reasons())

			n.load(dump{}, false)
			n.start()
			require.Equal(t, c.expected, n.reasons(), "the journal has the same")
		})
	}
}

func TestListening_NeedsTheEvidenceThatItsRecordLacks(t *testing.T) {
	t.Parallel()
	confirmations := map[signing.Reason]func(*testing.T, *Guard) error{
		signing.NoHistory: func(*testing.T, *Guard) error { return nil },
		signing.Confirmed: func(t *testing.T, g *Guard) error { return g.Resume(t.Context(), a) },
		signing.Imported: func(t *testing.T, g *Guard) error {
			return g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: {}}, nil)
		},
		signing.NetworkStopped: func(t *testing.T, g *Guard) error { return g.ResumeStoppedNetwork(t.Context(), a) },
	}
	type reasons = []signing.Reason
	for name, c := range map[string]struct {
		status contract.GossipReply
		signs  reasons
	}{
		"no status yet":    {contract.GossipReply{}, reasons{signing.NetworkStopped}},
		"only stale peers": {contract.GossipReply{Evidence: contract.EvidenceAwaited}, reasons{signing.NetworkStopped}},
		"silent since": {
			contract.GossipReply{Evidence: contract.EvidenceFound, Silent: true},
			reasons{signing.NetworkStopped},
		},
		"no other identity": {
			contract.GossipReply{Evidence: contract.EvidenceImpossible},
			reasons{signing.NetworkStopped, signing.Imported},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var signs reasons
			for reason, confirm := range confirmations {
				n := newNode(t, storetest.DB(t, schema), new(layerClock))
				*n.gossip = c.status
				g := n.start()
				require.NoError(t, confirm(t, g))
				n.pass(g, 3*int(params.LayersPerEpoch))
				if n.reason() == signing.Guarded {
					signs = append(signs, reason)
				}
				*n.gossip = contract.GossipReply{Evidence: contract.EvidenceFound}
				n.pass(g, listenLayers)
				require.Equal(t, signing.Guarded, n.reason(), reason)
			}
			require.ElementsMatch(t, c.signs, signs)
		})
	}
}

func TestSign_AnIntactRecordNeedsNoEvidence(t *testing.T) {
	t.Parallel()
	n, _ := generated(t)
	*n.gossip = contract.GossipReply{Evidence: contract.EvidenceAwaited, Silent: true}
	g := n.start()
	n.pass(g, 9)
	require.Equal(t, []Outcome{Signed, Signed}, n.sign(g, ballot(10, 1), atx(2, 1)))
}

// Another replica signs an ATX with the old database, after that was copied.
func TestVerify_AJournalListensWithAnotherDatabase(t *testing.T) {
	t.Parallel()
	old, moved := storetest.DB(t, schema), storetest.DB(t, schema)
	n := newNode(t, old, new(layerClock))
	require.NoError(t, journal.New(n.dir).Generated(t.Context(), a, b))
	n.start()
	copied := n.dump()
	require.Equal(t, []Outcome{Signed}, n.sign(n.replica().start(), atx(1, 1)))

	n.db = moved
	n.load(copied, false)
	n.acquire(a, b)
	g := n.start()
	require.Equal(t, [2]signing.Reason{signing.DatabaseMoved, signing.DatabaseMoved}, n.reasons())
	require.Equal(t, []Outcome{Inactive}, n.sign(g, atx(1, 2)))

	require.NoError(t, g.Witness(t.Context(), sighting(atx(1, 1), false)))
	n.pass(g, listenLayers)
	require.Equal(t, [2]signing.Reason{signing.OtherSigner, signing.Guarded}, n.reasons())
	n.start()
	require.Equal(t, signing.Guarded, n.reasons()[1], "the journal now names the new database")
}

// Replicas that share neither server cannot notice each other, however long the moved one listens.
func TestVerify_AJournalWithAnotherDatabaseAndAnotherBusIsACopy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		movesDatabase bool
		busURL        string
		expected      signing.Reason
	}{
		"both":     {true, "nats://new", signing.Copied},
		"database": {true, "nats://old", signing.DatabaseMoved},
		"bus":      {false, "nats://new", signing.Guarded},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, storetest.DB(t, schema), new(layerClock))
			n.busURL = "nats://old"
			require.NoError(t, journal.New(n.dir).Generated(t.Context(), a, b))
			n.start()
			if c.movesDatabase {
				copied := n.dump()
				n.db = storetest.DB(t, schema)
				n.load(copied, false)
			}
			n.busURL = "" // a command, such as identity import
			n.start()
			n.busURL = c.busURL
			n.start()
			require.Equal(t, [2]signing.Reason{c.expected, c.expected}, n.reasons())
		})
	}
}
