package smeshing

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// A worker that panics is restarted from its rows; the others continue.
func TestPanic_InOneOfManyWorkers(t *testing.T) {
	needs.Time(t)
	const identities = 50
	p := newSite(t, testNetwork(), identities, 100)
	var panicked atomic.Bool
	w := p.start(t, newDB(t), nil, func(place string) error {
		if strings.HasPrefix(place, "after") && panicked.CompareAndSwap(false, true) {
			panic("injected")
		}
		return nil
	})
	w.drive(t, func() bool { return w.published(t) >= identities })
	require.InDelta(t, 1, testutil.ToFloat64(w.metrics.restarts), 0)
	w.sane(t)
}

// Requests to PoETs and certifiers run in children of a worker, some on behalf of all identities.
func TestPanic_InAChildOfAWorker(t *testing.T) {
	needs.Time(t)
	const identities = 5
	for _, path := range []string{"/v1/info", rest.CertifyPath, "/v1/pow_params", "/v1/submit", "/v1/proofs"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			p := newSite(t, testNetwork(), identities, 100, 200)
			p.addCertifier(t)
			var panicked atomic.Bool
			p.intercept = func(r *http.Request) error {
				if strings.Contains(r.URL.Path, path) && panicked.CompareAndSwap(false, true) {
					panic("injected")
				}
				return nil
			}
			w := p.start(t, newDB(t), nil, nil)
			w.drive(t, func() bool { return w.published(t) >= identities })
			require.Equal(t, identities, w.count(t, "atxs WHERE publish_epoch = 1"), "no identity lost an epoch")
			require.InDelta(t, 1, testutil.ToFloat64(w.metrics.restarts), 0)
			w.sane(t)
		})
	}
}
