package guard

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Nothing that happens to a node makes it sign two ATXs with one predecessor.
func TestSign_ATXOnlyOnTheLastOne(t *testing.T) {
	t.Parallel()
	first := atx(1, 1)
	second := after(first, 2, 1)
	n, g := generated(t)
	old := n.dump()
	require.Equal(t, []Outcome{Refused, Signed, Signed}, n.sign(g, second, first, second))
	for _, accident := range []func(){
		func() { n.load(old, false) },
		func() { n.unpack(archive{}, false) },
		func() {
			_, err := g.Retire(t.Context(), a)
			require.NoError(t, err)
			require.NoError(t, g.Resume(t.Context(), a))
		},
		func() { // of a directory that may be older than its node
			var closed signing.Record
			closed.Close(signing.SlotATX, 5)
			require.NoError(t, g.Import(t.Context(), map[wire.NodeID]*signing.Record{a: &closed}, nil))
		},
	} {
		accident()
		g = n.start()
		n.pass(g, listenLayers)
		require.Equal(t, []Outcome{Refused, Refused, Refused},
			n.sign(g, atx(6, 1), after(first, 6, 1), after(after(first, 2, 2), 6, 1)))
	}
	n.storeATX(2)
	_, err := n.db.Exec(t.Context(), "UPDATE atxs SET id = $1", new(second.ATX.ID())[:])
	require.NoError(t, err)
	v2 := &wire.ActivationTxV2{PublishEpoch: 6, PreviousATXs: []wire.ATXID{second.ATX.ID()}}
	merged, next := *v2, *v2
	merged.PreviousATXs = append(merged.PreviousATXs, wire.ATXID{1})
	next.PublishEpoch, next.PreviousATXs = 7, []wire.ATXID{v2.ID()}
	require.Equal(t, []Outcome{Closed, Refused, Signed, Signed}, n.sign(g, after(second, 5, 1),
		signing.SignATXv2{ATX: &merged}, signing.SignATXv2{ATX: v2}, signing.SignATXv2{ATX: &next}))
}

func TestSign_ATXOnAStoredOneWhoseBytesAreUnknown(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(40)
	n.storeATX(2)
	next := atx(10, 1)
	require.NoError(t, n.db.QueryRow(t.Context(), "SELECT id FROM atxs").Scan(&next.ATX.PrevATXID))
	require.Equal(t, []Outcome{Refused, Refused, Signed}, n.sign(g, atx(10, 1), after(atx(2, 1), 10, 1), next))
}

func TestSign_NothingAheadOfTheClock(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(7)
	results, err := g.Sign(t.Context(), []Item{
		{a, ballot(math.MaxUint32, 1)}, {a, ballot(8, 1)}, {a, hare(8, 0, 1)}, {a, atx(2, 1)},
		{a, signing.SignBeaconFirst{Body: wire.FirstVotingMessageBody{EpochID: 2}}},
		{a, ballot(7, 1)}, {a, atx(1, 1)},
	})
	require.NoError(t, err)
	require.Equal(t, []Outcome{Early, Early, Early, Early, Early, Signed, Signed}, outcomes(results))

	began := time.Now() // the clock of consensus is a little ahead
	g.deps.Now = func() time.Time { return params.Clock().Start(8).Add(time.Since(began) - 50*time.Millisecond) }
	results, err = g.Sign(t.Context(), []Item{{a, ballot(8, 1)}})
	require.NoError(t, err)
	require.Equal(t, []Outcome{Signed}, outcomes(results))
}

// An operator resumes the identity and starts the node while the clock is ahead.
func TestClock_AheadClosesNoSlot(t *testing.T) {
	t.Parallel()
	n, g := generated(t)
	n.clock.layer.Store(1000)
	_, err := g.Retire(t.Context(), a)
	require.NoError(t, err)
	require.NoError(t, g.Resume(t.Context(), a))
	g = n.start()
	n.clock.layer.Store(20)
	n.pass(g, listenLayers)
	require.Equal(t, []Outcome{Closed, Signed}, n.sign(g, ballot(21, 1), ballot(22, 1)))
}
