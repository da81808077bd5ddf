package problems_test

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/health"
)

func TestSelfCheck_FailuresAreAlertsOnlyWhileTheyGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := problems.NewSelfCheck()
		gossip := check.Reporter(t.Context(), "gossip")
		alertsAfter := func(lasting time.Duration, each func()) (most int) {
			for end := time.Now().Add(lasting); time.Now().Before(end); time.Sleep(time.Second) {
				each()
				check.Update(time.Now())
				most = max(most, testutil.CollectAndCount(check, problems.ProcessMetric))
			}
			return most
		}
		fail := func() { gossip.Call(health.RequestsFailing, "calls", io.EOF) }
		require.Zero(t, alertsAfter(time.Minute, fail), "a failover may take that long")
		require.Zero(t, alertsAfter(5*time.Minute, func() {}), "nobody has called again")
		require.Equal(t, 1, alertsAfter(2*time.Minute, fail))
		require.Zero(t, alertsAfter(time.Second, func() { gossip.Call(health.RequestsFailing, "calls", nil) }))
	})
}
