package guard

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestSign_FirstBytesOfASlotOnly(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(1)
	items := []Item{
		{a, ballot(1, 1)}, {a, ballot(1, 2)}, {a, ballot(1, 1)}, {b, ballot(1, 2)},
		{a, signing.SignProposal{Meta: wire.BallotMetadata{Layer: 1, MsgHash: wire.Hash32{9}}}},
		{a, signing.SignPoet{Challenge: wire.Hash32{1}}}, {a, signing.SignPoet{Challenge: wire.Hash32{2}}},
	}
	for range 2 {
		vs, err := g.Sign(t.Context(), items)
		require.NoError(t, err)
		require.Equal(t, []Outcome{Signed, Refused, Signed, Signed, Signed, Signed, Signed}, outcomes(vs))
		require.Equal(t, ReasonConflict, vs[1].Reason)
		require.Equal(t, vs[0].Signature, vs[2].Signature)
		v := signing.NewVerifier(g.prefix)
		body := codec.MustEncode(&wire.BallotMetadata{Layer: 1, MsgHash: wire.Hash32{1}})
		require.True(t, v.Verify(signing.Ballot, a, body, vs[0].Signature))
		require.False(t, v.Verify(signing.Ballot, a, body, vs[3].Signature))
	}
	require.Equal(t, []Outcome{Signed, Closed}, n.sign(g, ballot(2, 1), ballot(1, 2)))
}

func TestSign_UnderTheCurrentTermOnly(t *testing.T) {
	t.Parallel()
	n, old := generated(t)
	n.terms = new(terms)
	n.acquire(a)
	next := n.start()
	n.clock.layer.Store(2)
	vs, err := old.Sign(t.Context(), []Item{{a, ballot(1, 1)}, {b, ballot(1, 1)}, {wire.NodeID{7}, ballot(1, 1)}})
	require.NoError(t, err)
	require.Equal(t, []Outcome{NotHeld, Signed, NotHeld}, outcomes(vs))
	require.Equal(t, ReasonStaleTerm, vs[0].Reason)
	require.Equal(t, ReasonNoKey, vs[2].Reason)
	vs, err = next.Sign(t.Context(), []Item{{a, ballot(1, 2)}, {b, ballot(2, 1)}})
	require.NoError(t, err)
	require.Equal(t, []Outcome{Signed, NotHeld}, outcomes(vs))
	require.Equal(t, ReasonNoLease, vs[1].Reason)
}

// A guard that loses its trust window while the row is written returns no signature.
func TestSign_ChecksTrustWindowAfterCommit(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(1)
	g.failpoint = func(s step) error {
		if s == afterCommit {
			n.terms.byName.Delete(LeaseName(a))
		}
		return nil
	}
	vs, err := g.Sign(t.Context(), []Item{{a, ballot(1, 1)}})
	require.NoError(t, err)
	require.Equal(t, SignResult{Outcome: NotHeld, Reason: ReasonNoLease}, vs[0])
	_, ok := g.Prove(a, []byte("x"), false)
	require.False(t, ok)
}

func TestSign_NothingNewInTheLayerOfAStart(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(9)
	require.Equal(t, []Outcome{Signed}, n.sign(g, ballot(9, 1)))
	require.Equal(t, []Outcome{Signed, Closed, Signed, Signed},
		n.sign(n.start(), ballot(9, 1), hare(9, 0, 1), atx(2, 1), ballot(10, 1)))
	require.Equal(t, []Outcome{Signed}, n.sign(g, hare(9, 0, 1)), "the older process loses nothing")
}

func TestAudit_HasRefusalsAndATXsButNoSignedVotes(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(1)
	require.Equal(t, []Outcome{Signed, Signed}, n.sign(g, atx(1, 1), hare(1, 0, 1)))
	_, err := g.Sign(t.Context(), []Item{{a, ballot(1, 1)}, {a, ballot(1, 2)}, {wire.NodeID{9}, ballot(1, 1)}})
	require.NoError(t, err)
	require.NoError(t,
		g.AuditLeases(t.Context(), n.db, []lease.Change{{Name: LeaseName(a), Term: 1, Event: lease.Lost}}))
	rows, _ := n.db.Query(t.Context(), "SELECT event || ' ' || detail FROM audit ORDER BY id")
	events, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err)
	require.Equal(t, []string{
		"signing_state guarded", "signing_state guarded",
		"signed ", "refused " + ReasonConflict, "not_held " + ReasonNoKey, "lease_lost " + LeaseName(a),
	}, events)
}

// Each record alone is enough for processes that request the same slots at the same time.
func TestSign_ConcurrentProcesses(t *testing.T) {
	t.Parallel()
	for _, shared := range []string{"database", "keys"} {
		n, first := generated(t)
		other := newNode(t, n.db, n.clock)
		n.acquire(a)
		if shared == "keys" {
			other = newNode(t, storetest.DB(t, schema), n.clock)
			other.dir = n.dir
		} else {
			other.terms = n.terms
		}
		guards := []*Guard{first, other.start()}
		other.pass(guards[1], listenLayers) // a journal listens first when it meets another database
		n.clock.layer.Store(listenLayers + 10)
		for layer := wire.LayerID(listenLayers + 1); layer < listenLayers+10; layer++ {
			var wg sync.WaitGroup
			results, errs := make([][]SignResult, 6), make([]error, 6)
			for i := range results {
				items := []Item{{a, ballot(layer, byte(i))}}
				wg.Go(func() { results[i], errs[i] = guards[i%2].Sign(t.Context(), items) })
			}
			wg.Wait()
			require.NoError(t, errors.Join(errs...))
			count := make(map[Outcome]int)
			for _, r := range results {
				count[r[0].Outcome]++
			}
			require.Equal(t, map[Outcome]int{Signed: 1, Refused: 5}, count, shared)
		}
	}
}

// filledThrough is the last layer that filled has signed.
const filledThrough = 4

// filled returns a guard with durable commits and full records, and a function that signs with all its identities.
func filled(t *testing.B, size int) (*Guard, func(signing.Request)) {
	server := storetest.Server(t, t.TempDir(), nil)
	url := server.URL(server.Database())
	require.NoError(t, store.Migrate(t.Context(), url, schema))
	n, all := newNode(t, storetest.Open(t, url, "activation"), new(layerClock)), make([]signing.Key, size)
	for i := range all {
		all[i] = signing.NewKey([32]byte{byte(i), byte(i >> 8), 1})
		n.acquire(all[i].NodeID())
	}
	g := n.process(all...)
	require.NoError(t, g.Generated(t.Context(), g.All()...))
	sign := func(r signing.Request) {
		n.reach(g, r)
		items := slicesx.Map(all, func(k *signing.Key) Item { return Item{k.NodeID(), r} })
		vs, err := g.Sign(t.Context(), items)
		require.NoError(t, err)
		require.Equal(t, Signed, vs[0].Outcome)
	}
	sign(atx(1, 1))
	for layer := wire.LayerID(1); layer <= filledThrough; layer++ {
		sign(ballot(layer, 1))
		sign(hare(layer, 0, 1))
		sign(signing.SignCertify{Content: wire.CertifyContent{LayerID: layer}})
	}
	return g, sign
}

// BenchmarkSign signs a round of hare.
func BenchmarkSign(bench *testing.B) {
	for _, size := range []int{1, 64, 1000, 8192} {
		bench.Run(fmt.Sprintf("identities=%d", size), func(t *testing.B) {
			_, sign := filled(t, size)
			for layer := wire.LayerID(filledThrough + 1); t.Loop(); layer++ {
				sign(hare(layer, 0, 1))
			}
		})
	}
}

// BenchmarkRecords compares both copies of 10,000 records, as a replica does at its start and after a change.
func BenchmarkRecords(bench *testing.B) {
	g, _ := filled(bench, 10_000)
	bench.Run("start", func(t *testing.B) {
		for t.Loop() {
			require.NoError(t, g.verify(t.Context()))
		}
	})
	bench.Run("changed", func(t *testing.B) {
		for t.Loop() {
			g.agreed = nil
			require.NoError(t, g.repair(t.Context(), true))
		}
	})
}
