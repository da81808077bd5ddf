package syncing

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// After a partition a node can have another active set than its peers. It then counts only some messages of each
// certificate: enough in one honest peer's certificate, and too few in another's.
func TestCertification_BlamesOnlyForAnotherBlock(t *testing.T) {
	opinion := func(block, history byte) wire.LayerOpinion {
		return wire.LayerOpinion{Certified: &wire.BlockID{block}, PrevAggHash: wire.Hash32{history}}
	}
	c := newCertification(7)
	require.Empty(t, c.add("other messages", opinion(1, 1), false))
	require.Empty(t, c.add("other history", opinion(2, 2), false))
	require.Empty(t, c.add("liar", opinion(2, 1), false))
	require.Equal(t, []peer.ID{"liar"}, c.add("valid", opinion(1, 1), true))
}
