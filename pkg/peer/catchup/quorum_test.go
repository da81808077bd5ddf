package catchup

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func quorumOf(results ...Result) (q Quorum) {
	for _, r := range results {
		q.Add(r)
	}
	return q
}

func TestQuorum_OnePeerDecidesNothing(t *testing.T) {
	for liar := Unanswered; liar <= Complete; liar++ {
		for _, honest := range []Result{Empty, Complete} {
			q := quorumOf(liar, honest)
			require.True(t, q.Holds(), "%d beside %d", liar, honest)
		}
		q := quorumOf(liar, Unavailable, Unavailable)
		require.False(t, q.Holds(), "%d beside two peers whose objects are lacking", liar)
		q = quorumOf(liar, Unanswered, Unanswered)
		require.False(t, q.Holds(), "%d beside two peers that are busy", liar)
		q = quorumOf(liar, Empty, Empty)
		require.False(t, q.Reached(0), "%d beside two new nodes", liar)
	}
	require.False(t, new(Quorum).Holds())
}

func TestQuorum_TwoPeersAreNoMajority(t *testing.T) {
	q := quorumOf(Complete, Complete)
	require.False(t, q.Reached(2))
	q.Add(Complete)
	require.True(t, q.Reached(5))
	q = quorumOf(Complete, Complete, Unavailable, Unavailable, Unanswered)
	require.False(t, q.Holds())
}

func TestQuorum_PeersThatPruneOutvoteOnlyAnEmptyList(t *testing.T) {
	archive, fresh := quorumOf(Complete, Declined, Declined), quorumOf(Ended, Declined, Declined)
	require.True(t, archive.Holds())
	require.False(t, fresh.Holds())
}
