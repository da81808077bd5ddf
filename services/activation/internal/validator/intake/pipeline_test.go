package intake

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// While the proofs of the first batch are verified, the intake is free, and the second would lack its ATXs.
func TestPipeline_KeepsTheOrder(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(3)
	slow := slowSync{paused: make(chan struct{})}
	p := c.intake(t, database, slow).Pipeline()
	var batches errgroup.Group
	returned := make(chan struct{}, 2)
	submit := func(items []Item) {
		batches.Go(func() error {
			_, err := p.Handle(t.Context(), items, 10)
			returned <- struct{}{}
			return err
		})
	}
	submit(epochs(t, database, c, 1))
	<-slow.paused
	submit(epochs(t, database, c, 1))
	require.Never(t, func() bool { return len(returned) > 0 }, 200*time.Millisecond, 10*time.Millisecond)
	slow.paused <- struct{}{}
	<-slow.paused
	slow.paused <- struct{}{}
	require.NoError(t, batches.Wait())
	require.Equal(t, []int64{6}, texts[int64](t, database, "SELECT count(*) FROM atxs"))
}
