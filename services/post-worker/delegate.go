package postworker

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// delegated has other workers solve the proofs of work of a proof. postdata.Prove verifies them.
type delegated struct {
	s       *Service
	timeout uint64
}

// Solve implements postdata.PowSolver.
func (d *delegated) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	for {
		r, err := d.submit(ctx, task)
		switch {
		case err != nil:
			return 0, err
		case r.State == contract.TaskRefused:
			return 0, fmt.Errorf("k2pow of another worker: %s", r.Text)
		case r.State == contract.TaskCompleted:
			var out contract.K2PowResult
			if err := protobuf.Unmarshal(r.Result, &out); err != nil {
				return 0, fmt.Errorf("k2pow of another worker: %w", err)
			}
			return out.Pow, nil
		}
		_ = actor.Sleep(ctx, min(d.s.cfg.Poll, time.Second))
		if err := ctx.Err(); err != nil {
			return 0, err
		}
	}
}

// submit submits a proof of work, or polls it: a repeat is the same task.
func (d *delegated) submit(ctx context.Context, task post.PowTask) (contract.TaskReply, error) {
	timeout := d.timeout
	if timeout == 0 {
		timeout = uint64((24 * time.Hour).Milliseconds())
	}
	return bus.Request(ctx, d.s.deps.Bus, contract.SubmitTask(), contract.SubmitRequest{
		Kind: contract.K2Pow, Node: task.NodeID, Timeout: timeout,
		Input: protobuf.MustMarshal(&contract.K2PowInput{
			Group: task.Group, Challenge: task.Challenge, Difficulty: wire.Hash32(task.Difficulty),
		}),
	})

}
