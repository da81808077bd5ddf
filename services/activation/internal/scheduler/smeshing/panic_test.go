package smeshing

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
)

// A worker that panics is restarted from its rows; the others continue.
func TestPanic_InOneOfManyWorkers(t *testing.T) {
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
