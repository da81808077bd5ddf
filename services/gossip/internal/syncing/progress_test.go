package syncing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestReport_HasMedianListOfLatestEpoch(t *testing.T) {
	s := New(Config{Network: smallHistory().params}, Deps{Changed: func() {}, Now: time.Now, Clock: new(node).clock})
	require.Equal(t, contract.GossipReply{
		Evidence: contract.EvidenceAwaited,
	}, s.Report())
	s.recordLength(3, "a", 10)
	s.recordLength(4, "a", 20)
	s.recordLength(4, "liar", 8_000_000)
	s.recordLength(4, "b", 21)
	s.recordLength(3, "late", 10)
	s.recordLength(5, "new", 0)
	require.Equal(t, contract.GossipReply{
		ListedEpoch: 4, ListedATXs: 21, Evidence: contract.EvidenceAwaited,
	}, s.Report())
	s.update(s.state.SetATXSynced)
	require.Equal(t, contract.GossipReply{
		ATXSynced: true, Evidence: contract.EvidenceAwaited,
	}, s.Report())
}
