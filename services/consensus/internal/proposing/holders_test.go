package proposing

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// frozenHolder has the first identity. Its request fails when thaw is closed, and then its successor signs.
type frozenHolder struct {
	*world
	thaw   chan struct{}
	failed atomic.Bool
}

func (*frozenHolder) Holder(id wire.NodeID) string { return id.String() }

func (f *frozenHolder) Sign(ctx context.Context, items []contract.SignItem) []contract.SignResult {
	if items[0].NodeID != f.ids[0] || f.failed.Swap(true) {
		return f.world.Sign(ctx, items)
	}
	<-f.thaw
	return make([]contract.SignResult, len(items))
}

func TestBuilder_FrozenHolderDelaysOnlyItsIdentities(t *testing.T) {
	params := network.Standalone()
	params.Hare3.PreroundDelay = time.Minute
	w := newWorld(t, params, 2)
	b, frozen := w.builder(false), &frozenHolder{world: w, thaw: make(chan struct{})}
	b.deps.Signer = frozen
	var building actor.Group
	building.Go(func() error {
		_, err := b.Build(t.Context(), params.FirstLayer(2))
		return err
	})
	assert.Eventually(t, func() bool { return len(w.proposals()) == 1 }, 20*time.Second, time.Millisecond)
	close(frozen.thaw)
	require.NoError(t, building.Wait())
	require.Len(t, w.proposals(), 2)
}
