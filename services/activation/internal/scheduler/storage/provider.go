package storage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// ErrTask means that a task failed or was cancelled; the text has the reason. Submitting it again retries it.
var ErrTask = errors.New("PoST task failed")

// errConnected ends the wait for a worker.
var errConnected = errors.New("the identity's post-service connected")

// Provider implements smeshing.PostProvider with the queue. It prefers connected post-services to post-workers.
type Provider struct {
	Controller *Controller
	// Now returns the time that deadlines refer to.
	Now func() time.Time
}

var _ smeshing.PostProvider = (*Provider)(nil)

// Info implements smeshing.PostProvider.
func (p *Provider) Info(ctx context.Context, id wire.NodeID) (smeshing.PostInfo, bool, error) {
	return p.Controller.Info(ctx, id)
}

// Initialize implements smeshing.PostProvider. It returns once the identity has complete data, on a disk or at a
// post-service. Existing data keeps its commitment.
func (p *Provider) Initialize(ctx context.Context, setup smeshing.PostSetup) (smeshing.PostInfo, error) {
	data, found, err := p.Controller.describeData(ctx, setup.Node)
	sufficient := found && (data.remote || data.Units == setup.Units)
	if err != nil || sufficient {
		return data.PostInfo, err
	}

	task := &tasks.Submission{
		Kind:  contract.PostInit,
		Node:  setup.Node,
		Phase: new(p.Controller.Placer.PhaseOf(setup.Registration)),
		Input: protobuf.MustMarshal(&contract.PostInitInput{
			Commitment: setup.Commitment, Units: setup.Units, Dir: setup.Dir, MaxFileSize: setup.MaxFileSize,
		}),
	}
	for {
		if err := p.initializeOnce(ctx, task); err != nil {
			return data.PostInfo, err
		}
		data, found, err = p.Controller.describeData(ctx, setup.Node)
		if err != nil || found {
			return data.PostInfo, err
		}
		task.RepeatCompleted = true // the task had completed, but its data is gone
	}
}

// initializeOnce has a worker initialize the data. It also succeeds if the data turns up in another way meanwhile.
func (p *Provider) initializeOnce(ctx context.Context, task *tasks.Submission) error {
	watcher, untilConnected := actor.NewGroup(ctx)
	defer watcher.Stop()
	watcher.Go(func() error { return p.watchForPostService(untilConnected, task.Node) })

	_, _, err := p.submitAndWait(untilConnected, task)
	if errors.Is(context.Cause(untilConnected), errConnected) {
		return p.Controller.CancelInit(ctx, task.Node)
	}
	if errors.Is(err, ErrTask) { // the task is cancelled when a scan finds a complete copy
		if _, found, _ := p.Controller.Info(ctx, task.Node); found {
			return nil
		}
	}
	return err
}

// watchForPostService returns errConnected once a post-service has the identity's data, and nil when ctx ends.
func (p *Provider) watchForPostService(ctx context.Context, id wire.NodeID) error {
	for actor.Sleep(ctx, contract.ScanInterval(10*p.Controller.Poll(), p.Controller.Waiters())) == nil {
		if data, _, err := p.Controller.describeData(ctx, id); err == nil && data.remote {
			return errConnected
		}
	}
	return nil
}

// Prove implements smeshing.PostProvider.
func (p *Provider) Prove(
	ctx context.Context, id wire.NodeID, challenge wire.Hash32, due, deadline time.Time,
) (smeshing.PostProof, error) {
	task := &tasks.Submission{
		Kind:  contract.PostProve,
		Node:  id,
		Input: protobuf.MustMarshal(&contract.PostProveInput{Challenge: challenge}),
		Due:   max(due.Sub(p.Now()), 0),
	}
	if deadline.IsZero() {
		return p.proveCurrentData(ctx, task)
	}
	task.Timeout = deadline.Sub(p.Now())
	if task.Timeout <= 0 {
		return smeshing.PostProof{}, fmt.Errorf("prove: %w: the deadline has passed", context.DeadlineExceeded)
	}
	ctx, cancel := context.WithTimeout(ctx, task.Timeout)
	defer cancel()
	return p.proveCurrentData(ctx, task)
}

// proveCurrentData returns the proof of a task. It reuses a stored proof, unless the data has been replaced since.
func (p *Provider) proveCurrentData(ctx context.Context, task *tasks.Submission) (smeshing.PostProof, error) {
	proof, reused, err := p.awaitProof(ctx, task)
	if err != nil || !reused {
		return proof, err
	}
	current, found, err := p.Controller.Info(ctx, task.Node)
	if err != nil || !found {
		return proof, err
	}
	if current.Commitment == proof.Info.Commitment && current.Units == proof.Info.Units {
		return proof, nil
	}
	task.RepeatCompleted = true
	proof, _, err = p.awaitProof(ctx, task)
	return proof, err
}

// awaitProof is submitAndWait with a decoded proof.
func (p *Provider) awaitProof(
	ctx context.Context, task *tasks.Submission,
) (_ smeshing.PostProof, reused bool, _ error) {
	encoded, reused, err := p.submitAndWait(ctx, task)
	if err != nil {
		return smeshing.PostProof{}, false, err
	}
	var result contract.PostProveResult
	if err := protobuf.Unmarshal(encoded, &result); err != nil {
		return smeshing.PostProof{}, false, fmt.Errorf("stored proof: %w", err)
	}
	return smeshing.PostProof{Post: result.Post, Info: infoOf(&result.Data)}, reused, nil
}

func infoOf(d *contract.PostData) smeshing.PostInfo {
	return smeshing.PostInfo{
		Node: d.Node, Commitment: d.Commitment, Units: d.Units, LabelsPerUnit: d.LabelsPerUnit, Nonce: d.Nonce,
	}
}

// submitAndWait submits a task, and returns its result. reused is set if the task had completed before.
func (p *Provider) submitAndWait(ctx context.Context, task *tasks.Submission) (result []byte, reused bool, _ error) {
	status, err := p.Controller.enqueue(ctx, task)
	if err != nil {
		return nil, false, err
	}
	if status.State == contract.TaskStateCompleted {
		return status.Result, true, nil
	}
	status, err = p.Controller.Await(ctx, status.ID)
	if err != nil {
		return nil, false, fmt.Errorf("wait for %s: %w", task.Kind, err)
	}
	if status.State != contract.TaskStateCompleted {
		reason := errclass.New(status.ErrorClass, cmp.Or(status.Text, string(status.State)))
		return nil, false, fmt.Errorf("%s: %w: %w", task.Kind, ErrTask, reason)
	}
	return status.Result, false, nil
}
