package tasks

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/post"
)

// k2powTimeout is how long a proof of work is needed for a proof without a deadline.
const k2powTimeout = 24 * time.Hour

// RequestK2Pow submits a proof of work that a worker needs for its proof. It is the only task that a worker can
// create, and the worker chooses only the nonce group.
func (q *Queue) RequestK2Pow(ctx context.Context, r contract.K2PowRequest) (reply contract.K2PowReply, err error) {
	t, err := lockTask(ctx, q.db, r.Task)
	if err != nil {
		return reply, err
	}
	if t.kind != contract.PostProve || !t.assignedTo(r.Worker.Name()) {
		return reply, errSuperseded
	}
	var proof contract.PostProveInput
	if err := protobuf.Unmarshal(t.input, &proof); err != nil {
		return reply, fmt.Errorf("input of the proof: %w", err)
	}
	in := contract.K2PowInput{Group: r.Group, Challenge: [8]byte(proof.Challenge[:8])}
	if in.Difficulty, err = post.ScalePowDifficulty(q.verifier.Params().PowDifficulty, t.units); err != nil {
		return reply, fmt.Errorf("difficulty of k2pow: %w", err)
	}
	timeout := k2powTimeout
	if t.left != nil {
		timeout = time.Duration(*t.left) * time.Millisecond
	}
	status, err := q.Submit(ctx, contract.K2Pow, t.node, protobuf.MustMarshal(&in), timeout, false)
	if err != nil || status.State != contract.TaskCompleted {
		return reply, err
	}
	var result contract.K2PowResult
	if err := protobuf.Unmarshal(status.Result, &result); err != nil {
		return reply, fmt.Errorf("stored k2pow: %w", err)
	}
	return contract.K2PowReply{Pow: &result.Pow}, nil
}
