package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// An identity exhausts its budget, and hides its first ballot behind a second one, on which an honest ballot builds.
func TestBudget_HonestBallotPaysForAllThatItDependsOn(t *testing.T) {
	const now = 5
	liar, accomplice := wire.ATXID{1}, wire.ATXID{2}
	first := func(atx wire.ATXID, set byte) *wire.Ballot {
		b := new(wire.Ballot)
		b.AtxID, b.EpochData = atx, &wire.EpochData{ActiveSetHash: wire.Hash32{set}}
		return b
	}
	var b budget
	exhaust := func(atx wire.ATXID) {
		for set := range byte(setsPerLayer) {
			require.True(t, b.spend(now, first(atx, set)))
		}
	}
	exhaust(liar)
	hidden, second, honest := first(liar, 9), new(wire.Ballot), first(wire.ATXID{3}, 0)
	second.AtxID, second.RefBallot = liar, hidden.ID()
	b.addSponsors(now, second, hidden.ID())
	require.False(t, b.spend(now, hidden))

	b.addSponsors(now, honest, second.ID())
	b.addSponsors(now, first(accomplice, 0), second.ID())
	exhaust(accomplice)
	b.addSponsors(now, second, hidden.ID())
	require.True(t, b.spend(now, hidden))
}

func TestBudget_CountsSizesAndGrantsWhatHareNeeds(t *testing.T) {
	var b budget
	const small = wire.MaxActiveSet / minSetSize
	for set := range byte(small + 1) {
		require.True(t, b.spend(1, naming(1, 1, set)))
		b.recordSize(wire.Hash32{set}, 1)
	}
	agreed := naming(1, 1, 255)
	require.False(t, b.spend(1, agreed))
	b.grantOwnBudget(1, agreed.ID())
	require.True(t, b.spend(1, agreed))
}

func TestBudget_LimitsEquivocations(t *testing.T) {
	const perLayer = 129
	var b budget
	for version := range byte(perLayer) {
		require.True(t, b.spendOnEquivocation(1, naming(1, 1, version)))
	}
	surplus := naming(1, 1, perLayer)
	require.False(t, b.spendOnEquivocation(1, surplus))
	b.addSponsors(1, naming(2, 2, 0), surplus.ID())
	require.True(t, b.spendOnEquivocation(1, surplus), "an honest ballot depends on it")
	require.True(t, b.spendOnEquivocation(2, naming(1, 1, perLayer+1)))
}

func TestAllowances_ChargeTheLargestCopyOfABallotOnce(t *testing.T) {
	var a allowances
	payers := []payer{{atx: wire.ATXID{1}, allowance: 100}}
	for _, size := range []int{10, 60, 60, 10} {
		require.True(t, a.pay(1, wire.BallotID{1}, size, payers))
	}
	require.True(t, a.pay(1, wire.BallotID{2}, 40, payers))
	require.False(t, a.pay(1, wire.BallotID{3}, 1, payers))
}
