package consensus

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestWhySkipped_TellsTheClockFromOverload(t *testing.T) {
	const layer = 5 * time.Minute
	require.Equal(t, health.ClockJumped, whySkipped(36, layer, layer).Code)
	require.Equal(t, health.Overloaded, whySkipped(1, layer, 2*layer).Code)
}

func TestNextBeacon_IsDueInTheLastHourOfAnEpoch(t *testing.T) {
	mainnet := network.Mainnet()
	require.False(t, isNextBeaconDue(&mainnet, mainnet.FirstLayer(31)-12))
	require.True(t, isNextBeaconDue(&mainnet, mainnet.FirstLayer(31)-11))
	require.False(t, isNextBeaconDue(&mainnet, mainnet.FirstLayer(31)))
	require.False(t, isNextBeaconDue(&mainnet, mainnet.EffectiveGenesis()), "no protocol has run yet")
}
