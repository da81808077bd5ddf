package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

func TestNamedSets_OneEligibilityRetainsAtMostTwo(t *testing.T) {
	var batch []*entry
	for n := range byte(5) {
		b := &wire.Ballot{InnerBallot: wire.InnerBallot{EpochData: &wire.EpochData{ActiveSetHash: wire.Hash32{n}}}}
		batch = append(batch, &entry{row: db.Ballot{Decoded: b}})
	}
	batch[1].proof = new(wire.MalfeasanceProof)
	require.Equal(t, []wire.Hash32{{0}, {1}}, namedSets(batch, map[slot]*wire.Ballot{{}: batch[0].row.Decoded}))
}
