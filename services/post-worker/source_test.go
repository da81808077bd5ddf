package postworker

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/time/rate"
)

func TestCopyRate_AlsoBoundsPartsThatAreLargerThanIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &disk{copyRate: rate.NewLimiter(rate.Inf, 0)}
		timeFor := func(bytes int) float64 {
			began := time.Now()
			require.NoError(t, d.awaitCopyRate(t.Context(), bytes))
			return time.Since(began).Seconds()
		}
		d.limitCopies(1000)
		const burstSeconds = 1
		require.InDelta(t, 10, timeFor(10_000), burstSeconds)
		require.InDelta(t, 10, timeFor(10_000), 0.01)
		d.limitCopies(0)
		require.Zero(t, timeFor(10_000))
	})
}
