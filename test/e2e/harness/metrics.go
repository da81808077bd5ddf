package harness

import (
	"io"
	"net/http"
	"regexp"
	"strconv"

	"github.com/stretchr/testify/require"
)

// Metric returns the sum of the series that match a pattern.
func (s *Node) Metric(pattern string) (sum float64) {
	s.t.Helper()
	series := regexp.MustCompile(`(?m)^`+pattern+` (.+)$`).FindAllSubmatch(s.MetricsPage(), -1)
	require.NotEmpty(s.t, series, pattern)
	for _, m := range series {
		value, err := strconv.ParseFloat(string(m[1]), 64)
		require.NoError(s.t, err)
		sum += value
	}
	return sum
}

// MetricsPage returns all metrics in Prometheus's text format.
func (s *Node) MetricsPage() []byte {
	s.t.Helper()
	reply, err := http.Get("http://" + s.Metrics + "/metrics")
	require.NoError(s.t, err)
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	require.NoError(s.t, err)
	return text
}
