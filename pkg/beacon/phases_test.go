package beacon

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Mainnet has no rounds. With a time in the past, the caller would tick without a pause.
func TestTick_WithoutRoundsWakesInTheFuture(t *testing.T) {
	params := testParams(0, 0)
	p, _ := New(params.epochStart(2), params, new(chain), fakeKeys{})
	for epoch := wire.EpochID(3); epoch < 6; epoch++ {
		effects, err := p.Tick(params.epochStart(epoch))
		require.NoError(t, err)
		require.Equal(t, Effects{WakeAt: params.epochStart(epoch + 1)}, effects)
	}
}
