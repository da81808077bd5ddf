package tasks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxOpenK2PowsPerWorker is enough for 56 disks with 288 nonces. A worker repeats its requests for the others.
const MaxOpenK2PowsPerWorker = 1024

// k2powTask is a stored proof of work.
type k2powTask struct {
	ID                 int64
	Key, Input, Result []byte
	State              contract.TaskState
	RequestedBy        string
}

// k2powDiff is the difference between the proofs of work that a proof needs, and the stored tasks.
type k2powDiff struct {
	solved []k2powTask
	// obsolete are the ids of the open tasks that are no longer needed.
	obsolete []int64
	// missing has the inputs that are neither solved nor open, by their keys.
	missing map[string][]byte
}

// RequestK2Pow sets the proofs of work that a worker needs for its proof, and returns the solved ones. They are the
// only tasks that a worker can create, and the worker chooses only the nonce groups. A repeat changes no row.
func (q *Queue) RequestK2Pow(
	ctx context.Context, sender contract.Worker, r contract.K2PowRequest,
) (reply contract.K2PowReply, _ error) {
	if !sender.HasDisks() {
		return reply, ErrNoDisks
	}
	proof, err := Lock(ctx, q.db, r.Task)
	if err != nil {
		return reply, err
	}
	if proof.Kind != contract.PostProve || !proof.IsAssignedTo(sender.Process()) {
		return reply, ErrSuperseded
	}
	puzzle, err := q.k2powOf(proof)
	if err != nil {
		return reply, err
	}
	stored, err := store.Query[k2powTask](ctx, q.db, statement("k2pows_of_challenge"), proof.Node, puzzle.Challenge).
		All()
	if err != nil {
		return reply, err
	}

	diff := diffK2Pows(sender.Name, inputsByKey(puzzle, r.Groups), stored)
	if err := q.applyK2PowDiff(ctx, sender.Name, proof, diff); err != nil {
		return reply, err
	}
	for _, solved := range diff.solved {
		solution, err := solutionOf(proof.Node, solved.Input, solved.Result)
		if err != nil {
			return reply, err
		}
		reply.Solutions = append(reply.Solutions, solution)
	}
	return reply, nil
}

// applyK2PowDiff changes the tasks, unless a trial would change those that the identity's own proof is using.
func (q *Queue) applyK2PowDiff(ctx context.Context, server string, proof *Task, diff k2powDiff) error {
	if proof.Targeted {
		isShared, err := store.Query[bool](ctx, q.db, statement("is_challenge_being_proved"),
			proof.Node, proof.Input, contract.WorkerTimeout).One()
		if err != nil || isShared {
			return err
		}
	}
	if err := CancelIDs(ctx, q.db, diff.obsolete); err != nil {
		return err
	}
	return q.submitK2Pows(ctx, server, proof, diff.missing)
}

// k2powOf returns the challenge and the difficulty that all nonce groups of a proof share.
func (q *Queue) k2powOf(proof *Task) (contract.K2PowInput, error) {
	var input contract.PostProveInput
	if err := protobuf.Unmarshal(proof.Input, &input); err != nil {
		return contract.K2PowInput{}, fmt.Errorf("input of the proof: %w", err)
	}
	difficulty, err := post.ScalePowDifficulty(q.cfg.PowDifficulty, proof.Units)
	if err != nil {
		return contract.K2PowInput{}, fmt.Errorf("difficulty of k2pow: %w", err)
	}
	return contract.K2PowInput{Challenge: [8]byte(input.Challenge[:8]), Difficulty: difficulty}, nil
}

// inputsByKey returns the input of the task for each nonce group.
func inputsByKey(puzzle contract.K2PowInput, groups []byte) map[string][]byte {
	inputs := make(map[string][]byte)
	for _, group := range groups {
		puzzle.Group = group
		key := slices.Concat(puzzle.Challenge[:], []byte{group})
		inputs[string(key)] = protobuf.MustMarshal(&puzzle)
	}
	return inputs
}

// diffK2Pows compares the needed inputs with the stored tasks. A task counts only if it has the same input, because the
// difficulty changes with the size of the data. An open task must be in the turn of this server, because another
// server could keep it behind its own.
func diffK2Pows(server string, needed map[string][]byte, stored []k2powTask) k2powDiff {
	diff := k2powDiff{missing: maps.Clone(needed)}
	for _, task := range stored {
		key := string(task.Key)
		input, isNeeded := needed[key]
		matches := isNeeded && bytes.Equal(task.Input, input)
		isOpen := task.State == contract.TaskStateWaiting || task.State == contract.TaskStateRunning
		switch {
		case matches && task.State == contract.TaskStateCompleted:
			diff.solved = append(diff.solved, task)
			delete(diff.missing, key)
		case matches && isOpen && task.RequestedBy == server:
			delete(diff.missing, key)
		case !isNeeded && isOpen:
			diff.obsolete = append(diff.obsolete, task.ID)
		}
	}
	return diff
}

// submitK2Pows makes a task wait for each input, with the deadline of the proof.
func (q *Queue) submitK2Pows(ctx context.Context, server string, proof *Task, byKey map[string][]byte) error {
	if len(byKey) == 0 {
		return nil
	}
	var keys, inputs [][]byte
	for key, input := range byKey {
		keys = append(keys, []byte(key))
		inputs = append(inputs, input)
	}
	err := store.Exec(ctx, q.db, statement("select_outdated_k2pows")+statement("replace"), pgx.StrictNamedArgs{
		"proof_id": proof.ID, "node_id": proof.Node, "keys": keys, "inputs": inputs, "server": server,
		"max_open": MaxOpenK2PowsPerWorker,
	})
	if err != nil {
		return err
	}
	q.NotifyWorkers(contract.K2Pow)
	return nil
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
func (q *Queue) notifySolved(t *Task, result []byte) {
	solution, err := solutionOf(t.Node, t.Input, result)
	if err == nil {
		err = bus.Notify(q.bus, contract.K2PowSolved(), solution)
	}
	if err != nil {
		q.log.Debug("prover not notified", "err", err)
	}
}
