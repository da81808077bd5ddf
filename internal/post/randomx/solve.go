package randomx

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/post"
)

// ErrNoSolution means that no pow of 56 bits solves the task. With real difficulties
// this does not happen.
var ErrNoSolution = errors.New("randomx: no solution")

// Solve searches a pow for the task on Config.Solvers machines. It may return any of
// the solutions. It fails with ErrNoSolution, or when ctx ends. After a timeout, the next search tries other
// values, so many short attempts at a task are as good as a long one.
func (h *Hasher) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	input := post.PowInput(0, uint32(task.Group), task.Challenge, task.NodeID)
	searches, ctx := actor.NewGroup(ctx)
	defer searches.Stop()
	type result struct {
		pow   uint64
		found bool
		err   error
	}
	workers := uint64(h.solvers)
	results := make(chan result, workers)
	share := post.MaxPow / workers
	for w := range workers {
		from := share*w + h.searchOffset.Load()
		to := share * (w + 1)
		searches.Spawn(func() {
			var r result
			defer func() { results <- r }()
			cpu.Nice(h.nice)
			if h.pin != nil {
				h.pin(int(w))
			}
			r.pow, r.found, r.err = h.Search(ctx, input, task.Difficulty, from, to)
		})
	}
	err := ErrNoSolution
	for range workers {
		r := <-results
		if r.found {
			return r.pow, nil
		}
		if r.err != nil {
			err = r.err
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		h.searchOffset.Store(rand.Uint64N(share / 2))
	}
	return 0, err
}
