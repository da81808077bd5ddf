package tasks

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// RequestK2Pow sets the proofs of work that a worker needs for its proof, and returns those that are solved. They are
// the only tasks that a worker can create, and the worker chooses only the nonce groups. A repeat changes no row.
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
	in := contract.K2PowInput{Challenge: [8]byte(proof.Challenge[:8])}
	if in.Difficulty, err = post.ScalePowDifficulty(q.verifier.Params().PowDifficulty, t.units); err != nil {
		return reply, fmt.Errorf("difficulty of k2pow: %w", err)
	}
	var keys, inputs [][]byte
	for _, in.Group = range slices.Compact(slices.Sorted(slices.Values(r.Groups))) {
		keys = append(keys, slices.Concat(in.Challenge[:], []byte{in.Group}))
		inputs = append(inputs, protobuf.MustMarshal(&in))
	}
	// A row without an input stands for the tasks that were added.
	type row struct{ input, result []byte }
	rows, err := store.Query[row](ctx, q.db, statement("request_k2pow"), r.Task, t.node, in.Challenge, keys, inputs).
		Into(func(r *row) []any { return []any{&r.input, &r.result} }).All()
	if err != nil {
		return reply, err
	}
	for _, row := range rows {
		if row.input == nil {
			q.notifyWorkers(contract.K2Pow)
			continue
		}
		solution, err := solutionOf(t.node, row.input, row.result)
		if err != nil {
			return reply, err
		}
		reply.Solutions = append(reply.Solutions, solution)
	}
	return reply, nil
}

func solutionOf(node wire.NodeID, input, result []byte) (contract.K2PowSolution, error) {
	var in contract.K2PowInput
	var out contract.K2PowResult
	if err := errors.Join(protobuf.Unmarshal(input, &in), protobuf.Unmarshal(result, &out)); err != nil {
		return contract.K2PowSolution{}, fmt.Errorf("stored k2pow: %w", err)
	}
	return contract.K2PowSolution{Node: node, Challenge: in.Challenge, Group: in.Group, Pow: out.Pow}, nil
}

// notifySolved sends a verified solution to the worker that waits for it, best-effort.
func (q *Queue) notifySolved(t *task, result []byte) {
	solution, err := solutionOf(t.node, t.input, result)
	if err == nil {
		err = bus.Notify(q.bus, contract.K2PowSolved(), solution)
	}
	if err != nil {
		q.log.Debug("prover not notified", "err", err)
	}
}
