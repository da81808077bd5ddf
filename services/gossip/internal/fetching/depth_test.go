package fetching_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
)

func TestFetch_LimitsTheDepthOfDependencies(t *testing.T) {
	inWorld(t, fetching.Config{}, func(t *testing.T, w *world) {
		const limit = 256
		// Each ATX builds on the one before it.
		chain := make([]wire.Hash32, limit+2)
		for i := range chain {
			chain[i] = wire.Hash32{1, byte(i), byte(i >> 8)}
		}
		w.owner.validate = func(f contract.FetchedObject) validation.Result {
			if i := slices.Index(chain, f.Hash); i > 0 && w.owner.stored[chain[i-1]] == "" {
				return validation.Result{
					Action: validation.Ignore, Missing: []validation.Missing{{Hint: wire.HintATX, Hash: chain[i-1]}},
				}
			}
			return validation.Result{Action: validation.Accept}
		}
		sender := w.join(1, having("valid", chain...), "")
		require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs([]*node{sender}, chain[limit+1]))
		require.NotContains(t, sender.requests(), chain[0])
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{sender}, chain[limit]))
		w.requireBanned()
	})
}
