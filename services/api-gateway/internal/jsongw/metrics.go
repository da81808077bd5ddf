package jsongw

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

// Metrics has the metrics of HTTP requests.
type Metrics struct {
	seconds  *prometheus.HistogramVec
	bytes    *prometheus.HistogramVec
	inflight prometheus.Gauge
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	const namespace = "smeshery_api_gateway"
	labels := []string{"handler", "method", "code"}
	m := &Metrics{
		seconds: metric.HistogramVec(r, namespace+"_http_request_seconds", "Duration of HTTP requests.",
			[]float64{.001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10}, labels...),
		bytes: metric.HistogramVec(r, namespace+"_http_response_bytes", "HTTP response sizes.",
			prometheus.ExponentialBuckets(100, 10, 6), labels...),
		inflight: metric.Gauge(r, namespace+"_http_requests_inflight", "HTTP requests in progress."),
	}
	return m
}

// recorder records the status and size of a response.
type recorder struct {
	http.ResponseWriter
	code  int
	bytes int
}

// WriteHeader implements http.ResponseWriter.
func (w *recorder) WriteHeader(code int) {
	if w.code == 0 {
		w.code = code
	}
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *recorder) Write(b []byte) (int, error) {
	if w.code == 0 {
		w.code = http.StatusOK
	}
	n, err := w.ResponseWriter.Write(b)
	w.bytes += n
	return n, err
}

// Unwrap supports http.ResponseController.
func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

type routeKey struct{}

// nameRoute gives a request the label of its route.
func nameRoute(next runtime.HandlerFunc) runtime.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request, params map[string]string) {
		if route, ok := r.Context().Value(routeKey{}).(*string); ok {
			pattern, _ := runtime.HTTPPattern(r.Context())
			*route = pattern.String()
		}
		next(w, r, params)
	}
}

// instrument measures requests. Those that reach no route share one label, because clients choose their paths.
func (m *Metrics) instrument(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		at := time.Now()
		out := &recorder{ResponseWriter: w}
		route := "unknown"
		m.inflight.Inc()
		defer func() {
			m.inflight.Dec()
			labels := []string{route, methodOf(r.Method), strconv.Itoa(out.code)}
			m.seconds.WithLabelValues(labels...).Observe(time.Since(at).Seconds())
			m.bytes.WithLabelValues(labels...).Observe(float64(out.bytes))
		}()
		next.ServeHTTP(out, r.WithContext(context.WithValue(r.Context(), routeKey{}, &route)))
	})
}

func methodOf(method string) string {
	switch method {
	case http.MethodGet, http.MethodPost, http.MethodHead, http.MethodOptions:
		return method
	}
	return "other"
}
