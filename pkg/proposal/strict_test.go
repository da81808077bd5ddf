package proposal

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestChooseActiveSet_ManyLateATXsCannotSilenceAStrictNode(t *testing.T) {
	const start = 1000
	atxs := atxcache.NewEpoch(2, 0)
	atxs.Add(&atxcache.Entry{ID: wire.ATXID{0}, Weight: 900, Received: start - 1})
	for i := byte(1); i <= 100; i++ {
		atxs.Add(&atxcache.Entry{ID: wire.ATXID{i}, NodeID: wire.NodeID{i}, Weight: 1, Received: start})
	}
	in := ActiveSetInput{Start: start, Candidates: atxs.View()}
	_, err := ChooseActiveSet(in)
	require.ErrorIs(t, err, ErrNoActiveSet)

	in.Strict = true
	set, err := ChooseActiveSet(in)
	require.NoError(t, err)
	require.EqualValues(t, 900, set.Weight)
}
