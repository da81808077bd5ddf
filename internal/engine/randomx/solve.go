package randomx

import (
	"context"
	"errors"
	"sync"

	"github.com/smeshery/smeshery/pkg/post"
)

// ErrNoSolution means that no pow of 56 bits solves the task. With real difficulties
// this does not happen.
var ErrNoSolution = errors.New("randomx: no solution")

// Solve searches a pow for the task on Config.Solvers machines. It may return any of
// the solutions. It fails with ErrNoSolution, or when ctx ends.
func (h *Hasher) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	input := post.PowInput(0, uint32(task.Group), task.Challenge, task.NodeID)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		pow   uint64
		found bool
		err   error
	}
	workers := uint64(h.solvers)
	results := make(chan result, workers)
	var wg sync.WaitGroup
	for w := range workers {
		from, to := post.MaxPow/workers*w, post.MaxPow/workers*(w+1)
		wg.Go(func() {
			if h.pin != nil {
				h.pin(int(w))
			}
			pow, found, err := h.Search(ctx, input, task.Difficulty, from, to)
			results <- result{pow, found, err}
		})
	}
	defer wg.Wait()
	err := ErrNoSolution
	for range workers {
		r := <-results
		if r.found {
			cancel()
			return r.pow, nil
		}
		if r.err != nil {
			err = r.err
		}
	}
	return 0, err
}
