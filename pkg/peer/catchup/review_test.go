package catchup_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestReview_CyclesThroughUndecidedLayers(t *testing.T) {
	r := catchup.Review{Hdist: 4, Zdist: 2, Layers: 8}
	for _, step := range []struct{ current, verified, after, last wire.LayerID }{
		{15, 10, 0, 0}, {16, 10, 10, 15}, {17, 10, 0, 0}, {22, 10, 10, 18}, {24, 10, 18, 23}, {26, 10, 10, 18},
		{28, 20, 20, 27}, {30, 28, 0, 0},
	} {
		after, last := r.Next(catchup.Progress{
			Current: step.current, Processed: step.current - 1, Verified: step.verified,
		})
		require.Equal(t, []wire.LayerID{step.after, step.last}, []wire.LayerID{after, last}, "layer %d", step.current)
	}
}
