package jsongw

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

func TestMetrics_PathsOfRefusedRequestsAreNoLabels(t *testing.T) {
	m := NewMetrics(nil)
	calls := budget.New(budget.Limits{Cores: 1, Requests: 1 << 20, Answers: 1 << 20}, func(string) {})
	h, err := Handler(t.Context(), Options{MaxBody: 4 << 20, MaxAnswer: 1 << 10, Budget: calls, Metrics: m}, nil)
	require.NoError(t, err)
	post := func(path string, size int) int {
		w, body := httptest.NewRecorder(), bytes.NewReader(make([]byte, size))
		h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, body))
		return w.Code
	}
	for i := range 5 {
		require.Equal(t, http.StatusTooManyRequests, post(fmt.Sprint("/", i), 2<<20))
	}
	require.Equal(t, 1, testutil.CollectAndCount(m.seconds))
	post(removedPath, 0)
	require.True(t, m.seconds.DeleteLabelValues(removedPath, http.MethodPost, "501"))
}
