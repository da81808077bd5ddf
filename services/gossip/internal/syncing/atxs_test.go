package syncing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestListPace_SlowsDownWhileListsBringNothing(t *testing.T) {
	pace := listPace{configured: time.Second, layer: 5 * time.Second}
	var seconds []float64
	for _, fetched := range []bool{false, false, false, false, false, true, false, true} {
		pace.fetched.Store(fetched)
		seconds = append(seconds, pace.next().Seconds())
	}
	require.Equal(t, []float64{1, 2, 4, 5, 5, 1, 2, 1}, seconds)

	mainnet := listPace{configured: 4 * time.Hour, layer: 5 * time.Minute}
	for range 3 {
		require.Equal(t, 4*time.Hour, mainnet.next())
	}
}
