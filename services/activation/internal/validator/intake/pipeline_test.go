package intake

import (
	"errors"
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

func TestPipeline_ReadsAgainWhatWasChanged(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(3)
	in, first := c.intake(t, database, anything{}), epochs(t, database, c, 1)
	second, third := epochs(t, database, c, 1), epochs(t, database, c, 1)
	reused := func(early, meanwhile []Item) bool {
		entries, err := in.decodeAndVerifySignatures(t.Context(), early)
		require.NoError(t, err)
		pending := dependencyOrder(entries, in.rules.Params.Golden)
		view, err := in.load(t.Context(), database, pending)
		require.NoError(t, err)
		out, err := in.Handle(t.Context(), meanwhile, 10)
		require.NoError(t, errors.Join(err, out[0].Err))
		later, err := in.loadUnlessFresh(t.Context(), database, view, pending)
		require.NoError(t, err)
		require.Equal(t, texts[int64](t, database, "SELECT max(seq) FROM atxs")[0], later.heads.ATXs)
		return later == view
	}
	require.True(t, reused(first[1:], first[:1]), "an ATX of another identity")
	require.False(t, reused(second[1:2], first[1:2]), "its previous ATX")
	require.False(t, reused(third[2:], first[2:]), "an ATX of its identity that it does not name")
}
