package atx

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestDoubleMarry_NeedsNoBlob(t *testing.T) {
	spouse, old := wire.NodeID{1}, wire.ATXID{2}
	for name, received := range map[string]int64{"pruned": 1, "from a checkpoint": 0} {
		s := newMemState()
		s.apply(&Effects{Row: &Row{ID: old, NodeID: spouse, Received: received}})
		s.marry(&MarriageChange{Insert: []Marriage{{ID: 1, NodeID: spouse, ATX: old}}})
		found, err := doubleMarry(&Message{ID: wire.ATXID{3}}, nil, &MarriageChange{spouses: []wire.NodeID{spouse}}, s)
		require.NoError(t, err)
		require.Equal(t, received != 0, found, name)
	}
}
