package fetching_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func lacks(kind wire.Hint, hash wire.Hash32) validation.Result {
	return validation.Result{Action: validation.Ignore, Missing: []validation.Missing{{Hint: kind, Hash: hash}}}
}

// evicting connects a peer with a large set, and with the ballots {2, 0} to {2, top}. Each builds on the one before,
// and the first needs the set. The owner evicts that a number of times.
func (w *world) evicting(times int, top byte) *node {
	s := having(strings.Repeat("x", bus.MaxInline+1), setHash)
	for i := range top + 1 {
		s.blobs[wire.Hash32{2, i}] = []byte("ballot")
	}
	w.owner.validate = func(o contract.FetchedObject) validation.Result {
		switch base := (wire.Hash32{2, o.Hash[1] - 1}); {
		case o.Hash == setHash:
			times--
		case o.Hash[1] > 0 && w.owner.stored[base] == "":
			return lacks(wire.HintBallot, base)
		case times >= 0:
			return lacks(wire.HintActiveSet, setHash)
		}
		return validation.Result{Action: validation.Accept}
	}
	return w.join(1, s, "")
}

func TestFetch_EvictedSetOnlyDelays(t *testing.T) {
	for _, top := range []byte{0, 12} { // the longer chain takes a descent
		t.Run(fmt.Sprint(top), func(t *testing.T) {
			inWorld(t, 0, func(t *testing.T, w *world) {
				w.evicting(4, top)
				request := contract.FetchRequest{Hashes: []wire.Hash32{{2, top}}}
				require.Equal(t, failed, w.Fetch(t.Context(), wire.HintBallot, request).Outcomes[0])
				require.Equal(t, stored, w.Fetch(t.Context(), wire.HintBallot, request).Outcomes[0])
				w.requireBanned()
			})
		})
	}
}

func TestFetch_OtherDependencyThatIsLackedAgainRejects(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a, useless := wire.Hash32{1}, wire.Hash32{2}
		w.owner.validate = func(o contract.FetchedObject) validation.Result {
			if o.Hash == a {
				return lacks(wire.HintATX, useless)
			}
			return validation.Result{Action: validation.Accept}
		}
		require.Equal(t, rejected, w.fetchATXs([]*node{w.join(1, valid(a, useless), "")}, a)[0])
	})
}

func TestComplete_FetchesASetOnceForEachEviction(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		p, actions := w.evicting(1, 0), make(chan validation.Action, 2)
		for _, takes := range []time.Duration{0, 10 * time.Second} { // the slow result is out of date
			go func() {
				r, _ := w.Complete(t.Context(), p.id.String(), contract.TopicProposal,
					func() (validation.Result, error) {
						r, err := w.owner.submit(t.Context(), contract.FetchedObject{Hash: wire.Hash32{2}})
						<-time.After(takes)
						return r, err
					})
				actions <- r.Action
			}()
		}
		require.Equal(t, [2]validation.Action{validation.Accept, validation.Accept},
			[2]validation.Action{<-actions, <-actions})
		require.Len(t, p.requests(), 2)
	})
}
