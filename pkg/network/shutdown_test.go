package network

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUntilGracefulShutdown(t *testing.T) {
	p := Mainnet()
	start := p.Clock().Start(200_000)
	for second, wait := range map[time.Duration]time.Duration{0: 121, 120: 1, 121: 0, 165: 0, 166: 255, 299: 122} {
		require.Equal(t, wait*time.Second, p.UntilGracefulShutdown(start.Add(second*time.Second)), "second %d", second)
	}
	require.Zero(t, p.UntilGracefulShutdown(p.Genesis.Time.Add(-time.Hour)))
	require.Zero(t, p.UntilGracefulShutdown(p.Clock().Start(5)), "hare does not run yet")

	p.Hare4 = HareParams{Enable: true, EnableLayer: 200_000, RoundDuration: time.Second}
	require.Equal(t, 8*time.Second, p.UntilGracefulShutdown(start))
	p.Hare4.RoundDuration = time.Minute
	require.Zero(t, p.UntilGracefulShutdown(start), "hare always runs")
}
