package store

import (
	"context"
	"os"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
)

func TestMetrics_CancelledQueryIsNoLostConnection(t *testing.T) {
	m := &metrics{failed: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "failed"}, []string{"class"})}
	ctx, cancel := context.WithCancel(t.Context())
	m.ended(ctx, os.ErrDeadlineExceeded)
	cancel()
	m.ended(ctx, os.ErrDeadlineExceeded)
	require.Equal(t, 1.0, testutil.ToFloat64(m.failed.WithLabelValues("connection")))
}
