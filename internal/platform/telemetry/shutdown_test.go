package telemetry_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

func TestAdmin_GracefulShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		admin := telemetry.Admin{
			Metrics: telemetry.NewRegistry(), UntilGracefulShutdown: func() time.Duration { return time.Minute },
		}
		for _, patience := range []time.Duration{time.Hour, time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			began := time.Now()
			admin.Handler().ServeHTTP(httptest.NewRecorder(),
				httptest.NewRequestWithContext(ctx, http.MethodGet, "/graceful-shutdown", http.NoBody))
			cancel()
			require.Equal(t, min(patience, time.Minute), time.Since(began))
		}
	})
}
