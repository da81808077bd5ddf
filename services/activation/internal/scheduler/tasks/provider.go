package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
)

// ErrTask means that a task failed; the text has the reason. Submitting it again retries it.
var ErrTask = errors.New("PoST task failed")

// Provider implements smeshing.PostProvider with the queue: connected post-services are preferred,
// then post-workers.
type Provider struct {
	Queue *Queue
	// Now returns the time that deadlines refer to.
	Now func() time.Time
}

var _ smeshing.PostProvider = (*Provider)(nil)

// Info implements smeshing.PostProvider.
func (s *Provider) Info(ctx context.Context, id wire.NodeID) (smeshing.PostInfo, bool, error) {
	return s.Queue.Info(ctx, id)
}

// Initialize implements smeshing.PostProvider. Existing data retains its commitment, which is
// returned. It also returns when a post-service with the data connects.
func (s *Provider) Initialize(ctx context.Context, setup smeshing.PostSetup) (smeshing.PostInfo, error) {
	input := protobuf.MustMarshal(&contract.PostInitInput{
		Commitment: setup.Commitment, Units: setup.Units, Dir: setup.Dir, MaxFileSize: setup.MaxFileSize,
	})
	task := submission{
		kind: contract.PostInit, node: setup.Node, input: input, phase: new(s.Queue.phaseOf(setup.Registration)),
	}
	for ; ; task.again = true {
		info, ok, remote, err := s.Queue.info(ctx, setup.Node)
		if err != nil || ok && (remote || task.again || info.Units == setup.Units) {
			return info, err
		}
		if err := s.initialize(ctx, &task); err != nil {
			return info, err
		}
	}
}

// errConnected ends the wait for a worker.
var errConnected = errors.New("the identity's post-service connected")

// initialize has a worker initialize the data, unless a post-service connects before it is done.
func (s *Provider) initialize(ctx context.Context, task *submission) error {
	id := task.node
	watcher, working := actor.NewGroup(ctx)
	defer watcher.Stop()
	watcher.Go(func() error {
		for actor.Sleep(working, 10*s.Queue.cfg.Poll) == nil {
			if _, _, remote, err := s.Queue.info(working, id); err == nil && remote {
				return errConnected
			}
		}
		return nil
	})
	_, _, err := s.do(working, task)
	if errors.Is(context.Cause(working), errConnected) {
		return s.Queue.CancelInit(ctx, id)
	}
	if errors.Is(err, ErrTask) { // it is cancelled when a complete copy is found
		if _, found, _ := s.Queue.Info(ctx, id); found {
			return nil
		}
	}
	return err
}

// Prove implements smeshing.PostProvider.
func (s *Provider) Prove(
	ctx context.Context, id wire.NodeID, challenge wire.Hash32, due, deadline time.Time,
) (smeshing.PostProof, error) {
	task := submission{
		kind: contract.PostProve, node: id, input: protobuf.MustMarshal(&contract.PostProveInput{Challenge: challenge}),
		due: max(due.Sub(s.Now()), 0),
	}
	if !deadline.IsZero() {
		if task.timeout = deadline.Sub(s.Now()); task.timeout <= 0 {
			return smeshing.PostProof{}, fmt.Errorf("prove: %w: the deadline has passed", context.DeadlineExceeded)
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, task.timeout)
		defer cancel()
	}
	proof, stored, err := s.proof(ctx, &task)
	if err != nil || !stored {
		return proof, err
	}
	// The data may have been replaced since the proof was stored.
	now, ok, err := s.Queue.Info(ctx, id)
	if err != nil || !ok || now.Commitment == proof.Info.Commitment && now.Units == proof.Info.Units {
		return proof, err
	}
	task.again = true
	proof, _, err = s.proof(ctx, &task)
	return proof, err
}

// proof also reports whether the proof was stored before.
func (s *Provider) proof(ctx context.Context, task *submission) (p smeshing.PostProof, stored bool, err error) {
	raw, stored, err := s.do(ctx, task)
	if err != nil {
		return p, false, err
	}
	var r contract.PostProveResult
	if err := protobuf.Unmarshal(raw, &r); err != nil {
		return p, false, fmt.Errorf("stored proof: %w", err)
	}
	return smeshing.PostProof{Post: r.Post, Info: infoOf(&r.Data)}, stored, nil
}

// ErrElsewhere means that no worker of this node can delete the data.
var ErrElsewhere = errors.New("a post-service has the identity's PoST data; delete it there")

// ErrAbsent means that the data is on a disk that no worker has mounted.
var ErrAbsent = errors.New("the disk with the identity's PoST data is not mounted; mount it before deleting")

// Delete permanently deletes the copy that an identity uses, and returns when it is deleted. A repeat joins.
func (s *Provider) Delete(ctx context.Context, id wire.NodeID) error {
	_, ok, remote, err := s.Queue.info(ctx, id)
	if err != nil {
		return err
	}
	if ok && remote {
		return ErrElsewhere
	}
	at, absent, err := s.Queue.begun(ctx, id)
	switch {
	case err != nil:
		return err
	case absent:
		return ErrAbsent
	case at.Disk == "": // no data: the request allows to initialize it again
		if err := s.Queue.Reinitialize(ctx, id); !errors.Is(err, ErrComplete) {
			return err
		}
		return nil
	}
	_, _, err = s.do(ctx, &submission{kind: contract.PostDelete, node: id, again: true, work: &read.Work{Target: at}})
	return err
}

func infoOf(d *contract.PostData) smeshing.PostInfo {
	return smeshing.PostInfo{
		Node: d.Node, Commitment: d.Commitment, Units: d.Units, LabelsPerUnit: d.LabelsPerUnit, Nonce: d.Nonce,
	}
}

// do submits a task and returns its result, and whether that was stored before.
func (s *Provider) do(ctx context.Context, task *submission) (result []byte, stored bool, err error) {
	r, err := s.Queue.enqueue(ctx, task)
	if err != nil {
		return nil, false, err
	}
	if r.State == contract.TaskStateCompleted {
		return r.Result, true, nil
	}
	if r, err = s.Queue.Await(ctx, r.ID); err != nil {
		return nil, false, fmt.Errorf("wait for %s: %w", task.kind, err)
	}
	if r.State != contract.TaskStateCompleted {
		return nil, false, fmt.Errorf("%s: %w: %s", task.kind, ErrTask, cmp.Or(r.Text, string(r.State)))
	}
	return r.Result, false, nil
}
