package smeshing

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// When a round ended, 10,000 identities stood in the queue for connections at once. The renewal of their leases waited
// behind them, and came too late.
func TestRoundEnd_FewIdentitiesWaitForConnections(t *testing.T) {
	needs.Time(t)
	const identities = 4 * maxThrottledWorkers
	var mu sync.Mutex
	waiting, mostWaiting := 0, 0
	count := func(place string) error {
		mu.Lock()
		defer mu.Unlock()
		switch place {
		case "before poet proof":
			waiting++
		case "after poet proof":
			waiting--
		}
		mostWaiting = max(mostWaiting, waiting)
		return nil
	}
	w := newSite(t, testNetwork(), identities, 300).start(t, newDB(t), nil, count)
	w.drive(t, func() bool { return w.published(t) >= identities })
	w.stop()
	require.Positive(t, mostWaiting)
	require.LessOrEqual(t, mostWaiting, maxThrottledWorkers)
}
