package fetching_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// longChain adds a peer with 600 objects, each of which depends on the one before.
func (w *world) longChain(kind wire.Hint) (top wire.Hash32, holder *node) {
	chain := make([]wire.Hash32, 600)
	for i := range chain {
		chain[i] = wire.Hash32{1, byte(i), byte(i >> 8)}
	}
	w.owner.validate = func(f contract.FetchedObject) validation.Result {
		if i := slices.Index(chain, f.Hash); i > 0 && w.owner.stored[chain[i-1]] == "" {
			return validation.Result{
				Action: validation.Ignore, Missing: []validation.Missing{{Hint: kind, Hash: chain[i-1]}},
			}
		}
		return validation.Result{Action: validation.Accept}
	}
	return chain[len(chain)-1], w.join(1, having(strings.Repeat("x", 100), chain...), "")
}

func TestComplete_StoresTheBaseOfAProposalThatWaitsNoLonger(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		base, sender := w.longChain(wire.HintBallot)
		ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
		defer cancel()
		_, err := w.Complete(ctx, sender.id.String(), contract.TopicProposal, func() (validation.Result, error) {
			return validation.Result{Missing: []validation.Missing{{Hint: wire.HintBallot, Hash: base}}}, nil
		})
		require.NoError(t, err)
		require.False(t, w.owner.has(base))
		<-time.After(time.Minute)
		require.True(t, w.owner.has(base))
		w.requireBanned()
	})
}

// The chain is longer than any limit, larger than the peer's memory, and takes longer than its callers wait.
func TestFetch_ChainOfAnyLength(t *testing.T) {
	for kind, memory := range map[wire.Hint]int64{wire.HintATX: 4 * 27_000, wire.HintBallot: 4 * 2000} {
		inWorld(t, memory, func(t *testing.T, w *world) {
			top, _ := w.longChain(kind)
			for _, expected := range []contract.FetchOutcome{failed, stored} {
				ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
				reply := w.Fetch(ctx, kind, contract.FetchRequest{Hashes: []wire.Hash32{top}})
				cancel()
				require.Equal(t, []contract.FetchOutcome{expected}, reply.Outcomes, kind)
				<-time.After(time.Minute)
			}
			w.requireBanned()
		})
	}
}

func TestFetch_TwoEqualSpoiledCopiesDoNotEndTheSearch(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.validate = func(o contract.FetchedObject) validation.Result {
			if string(o.Body) != "valid" {
				return validation.Result{Action: validation.Ignore}
			}
			return validation.Result{Action: validation.Accept}
		}
		for n := range 12 { // the order of the holders is random
			a := wire.Hash32{byte(n + 1)}
			holders := []*node{
				w.join(3*n, having("spoiled", a), ""), w.join(3*n+1, having("spoiled", a), ""),
				w.join(3*n+2, valid(a), ""),
			}
			require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs(holders, a))
		}
	})
}
