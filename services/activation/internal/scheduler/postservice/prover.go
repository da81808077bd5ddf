package postservice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/health"
)

// errNotNeeded cancels a proof whose task ended.
var errNotNeeded = errors.New("task was cancelled, or its deadline has passed")

// errProved cancels a proof that a worker made.
var errProved = errors.New("the proof was made with PoST data on a disk of this node")

// errNoProof: a post-service returned an error or an invalid proof.
var errNoProof = errors.New("post-service")

// work takes tasks for connected identities until ctx ends.
func (s *Server) work(ctx context.Context, poll time.Duration) {
	running := newRunningProofs()
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { s.heartbeat(ctx, running) })
	interval := func() time.Duration { return contract.ScanInterval(poll, s.countConnected()) }
	for range s.mayHaveWork.EveryVarying(ctx, interval) {
		for _, task := range s.pollTasks(ctx, running) {
			taskCtx, cancel := context.WithCancelCause(ctx)
			if !running.add(&task, cancel) {
				cancel(nil)
				continue
			}
			group.Spawn(func() {
				defer cancel(nil)
				defer running.remove(&task)
				s.runTask(taskCtx, &task)
			})
		}
	}
}

// pollTasks returns the proofs to request from connected post-services: the tasks that it has acquired for them, and
// the open tasks in which they race a post-worker. It stops the races that a post-worker has won.
func (s *Server) pollTasks(ctx context.Context, running *runningProofs) []contract.Task {
	nodes := s.connected()
	if len(nodes) == 0 {
		return nil
	}
	acquired, err := s.deps.Queue.AcquireRemote(ctx, s.worker, nodes)
	if err != nil && ctx.Err() == nil {
		s.deps.Log.Warn("taking PoST tasks failed", "err", err)
	}
	wasRunning := running.snapshot() // taken first: a proof that ends during the query must not start again
	open, err := s.deps.Queue.OpenProofs(ctx, nodes)
	if err != nil {
		return acquired
	}
	running.stopProved(open)
	return append(acquired, slices.DeleteFunc(open, wasRunning)...)
}

// heartbeat confirms registrations and renews tasks until ctx ends.
func (s *Server) heartbeat(ctx context.Context, running *runningProofs) {
	interval := s.deps.Queue.WorkerTimeout() / 12
	var sinceScan time.Duration
	for range s.deps.Queue.Timer().Every(ctx, interval) {
		sinceScan += interval
		if sinceScan >= contract.ScanInterval(interval, s.countConnected()) {
			sinceScan = 0
			s.countUnknown(ctx, s.connected())
			if hadConnections := s.numbers.Load() > 0; hadConnections {
				s.mustConfirm.Store(true) // deleting a registration may have failed, or a failover may have undone it
			}
		}
		health.Report(ctx, s.deps.Log, "confirming registrations of post-services", s.confirmRegistrations(ctx))
		stop, err := s.deps.Queue.Renew(ctx, s.worker, running.heartbeats())
		health.Report(ctx, s.deps.Log, "renewing the tasks of post-services", err)
		running.stopAll(stop)
	}
}

func (s *Server) confirmRegistrations(ctx context.Context) error {
	if !s.mustConfirm.Swap(false) {
		return nil
	}
	err := s.deps.Queue.ConfirmConnections(ctx, s.deps.Holder, s.connected())
	if err != nil {
		s.mustConfirm.Store(true)
	}
	return err
}

// runTask requests one proof and finishes its task.
func (s *Server) runTask(ctx context.Context, task *contract.Task) {
	log := s.deps.Log.With("smesher", task.Node)
	if task.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, time.Duration(task.Timeout)*time.Millisecond, errNotNeeded)
		defer cancel()
	}
	result, err := s.prove(ctx, task)
	if task.Attempt == racingAttempt && err != nil {
		s.raceFailed(ctx, task, err)
		return
	}
	finish := contract.FinishRequest{ID: task.ID, Attempt: task.Attempt, Outcome: contract.TaskDone}
	outcomeLabel := "done"
	switch {
	case err == nil:
		finish.Result = protobuf.MustMarshal(result)
	case errors.Is(context.Cause(ctx), errNotNeeded):
		s.countProof("dropped", nil)
		log.Warn("post-service did not prove in time")
		return
	case errors.Is(err, errNoProof):
		outcomeLabel = "wrong"
		finish.Outcome = contract.TaskFailed
		finish.Text = err.Error()
		log.Error("post-service did not prove", "err", err)
	default:
		outcomeLabel = "gone"
		finish.Outcome = contract.TaskRetry
		finish.Text = err.Error()
		finish.Delay = 250 // milliseconds
		log.Warn("post-service disconnected while proving", "err", err)
	}
	s.countProof(outcomeLabel, err)
	s.finish(ctx, finish)
}

func (s *Server) countProof(outcome string, err error) {
	s.metrics.proofs.WithLabelValues(outcome).Inc()
	if outcome != "done" {
		s.reportFailure("Post-service proofs ended with the result "+outcome, err)
	}
}

func (s *Server) reportFailure(symptom string, err error) {
	found := health.Finding{Code: health.PostServiceFailing, Subject: symptom, Err: err}
	health.Of(s.deps.Log).Within(time.Hour).Event(found)
}

// raceFailed handles a racing proof that has ended without a result. If the post-service has failed, it pauses, because
// the next poll starts the race again while the task is open.
func (s *Server) raceFailed(ctx context.Context, t *contract.Task, err error) {
	if errors.Is(context.Cause(ctx), errProved) {
		s.reportFallback(context.WithoutCancel(ctx), t.Node, "disk")
		return
	}
	if errors.Is(err, errClosed) {
		return
	}
	s.deps.Log.Warn("post-service did not prove; PoST data on the node's disks is used as well", "smesher", t.Node,
		"err", err)
	_ = actor.Sleep(ctx, 5*s.cfg.PollInterval)
}

// finish retries until the queue replies or ctx ends: a post-service returns a proof once, and
// starts again when the same one is requested.
func (s *Server) finish(ctx context.Context, r contract.FinishRequest) {
	for {
		call, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		err := s.deps.Queue.FinishRemote(call, s.worker, r)
		cancel()
		if err == nil {
			return
		}
		refused := errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest)
		if refused || ctx.Err() != nil {
			s.deps.Log.Warn("PoST proof not stored", "err", err)
			return
		}
		_ = actor.Sleep(ctx, 200*time.Millisecond)
	}
}

// prove repeats the request to the identity's post-service until that returns a proof, and verifies it (spec 04 §6.3).
func (s *Server) prove(ctx context.Context, t *contract.Task) (*contract.PostProveResult, error) {
	var in contract.PostProveInput
	if err := protobuf.Unmarshal(t.Input, &in); err != nil {
		return nil, fmt.Errorf("%w: input: %w", errNoProof, err)
	}
	c := s.client(t.Node)
	if c == nil {
		return nil, errClosed
	}
	now := time.Now()
	c.provingSince.CompareAndSwap(nil, &now)
	request := &pb.NodeRequest{
		Kind: &pb.NodeRequest_GenProof{GenProof: &pb.GenProofRequest{Challenge: in.Challenge[:]}},
	}
	for {
		r, err := c.request(ctx, request)
		if err != nil {
			return nil, err
		}
		response := r.GetGenProof()
		switch {
		case response == nil:
			return nil, fmt.Errorf("%w: expected gen proof response, got %T", errNoProof, r.GetKind())
		case response.GetStatus() != pb.GenProofStatus_GEN_PROOF_STATUS_OK:
			return nil, fmt.Errorf("%w: error generating proof: status %d", errNoProof, response.GetStatus())
		case response.GetProof() != nil:
			result, err := s.verifyRetrying(ctx, t.Node, in.Challenge, response)
			if err == nil {
				s.markProved(ctx, c)
			}
			return result, err
		}
		_ = actor.Sleep(ctx, s.cfg.PollInterval)
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}
}

// markProved records that a post-service has the data that it claims. Each proof repeats the write, which can fail.
func (s *Server) markProved(ctx context.Context, c *client) {
	c.proved.Store(true)
	connlimit.Trust(c.stream.Context())
	if err := s.deps.Queue.MarkProved(ctx, c.registration); err != nil {
		s.deps.Log.Warn("storing that the post-service proved failed", "smesher", c.registration.Data.Node, "err", err)
	}
}
