package postservice

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// errNotNeeded cancels a proof whose task ended.
var errNotNeeded = errors.New("task was cancelled, or its deadline has passed")

// errProved cancels a proof that a worker made.
var errProved = errors.New("the proof was made with PoST data on a disk of this node")

// errNoProof: a post-service returned an error or an invalid proof.
var errNoProof = errors.New("post-service")

// provers are the proofs in progress.
type provers struct {
	mu   sync.Mutex
	stop map[uint64]context.CancelCauseFunc
	all  map[uint64]contract.Heartbeat
}

// add returns false if the same task, concurrent to a worker, is in progress already.
func (p *provers) add(t *contract.Task, cancel context.CancelCauseFunc) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.all[t.ID]; ok && t.Attempt == 0 {
		return false
	}
	p.stop[t.ID] = cancel
	p.all[t.ID] = contract.Heartbeat{ID: t.ID, Attempt: t.Attempt}
	return true
}

// snapshot returns a function that reports whether a task was in progress at this call.
func (p *provers) snapshot() func(contract.Task) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := maps.Clone(p.all)
	return func(t contract.Task) bool { return all[t.ID].ID == t.ID }
}

func (p *provers) remove(t *contract.Task) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all[t.ID].Attempt == t.Attempt {
		delete(p.stop, t.ID)
		delete(p.all, t.ID)
	}
}

func (p *provers) heartbeats() []contract.Heartbeat {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := make([]contract.Heartbeat, 0, len(p.all))
	for _, b := range p.all {
		if b.Attempt > 0 {
			out = append(out, b)
		}
	}
	return out
}

// stopProved cancels proofs concurrent to a worker whose tasks are not open any more.
func (p *provers) stopProved(tasks []contract.Task) {
	open := make(map[uint64]bool, len(tasks))
	for i := range tasks {
		open[tasks[i].ID] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, b := range p.all {
		if b.Attempt == 0 && !open[id] {
			p.stop[id](errProved)
		}
	}
}

func (p *provers) stopAll(ids []uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range ids {
		if cancel := p.stop[id]; cancel != nil {
			cancel(errNotNeeded)
		}
	}
}

// work takes tasks for connected identities until ctx ends.
func (s *Server) work(ctx context.Context, poll time.Duration) {
	running := &provers{stop: make(map[uint64]context.CancelCauseFunc), all: make(map[uint64]contract.Heartbeat)}
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Spawn(func() { s.heartbeat(ctx, running) })
	for range s.notified.Every(ctx, poll) {
		for _, t := range s.tasks(ctx, running) {
			work, cancel := context.WithCancelCause(ctx)
			if !running.add(&t, cancel) {
				cancel(nil)
				continue
			}
			group.Spawn(func() {
				defer cancel(nil)
				defer running.remove(&t)
				s.do(work, &t)
			})
		}
	}
}

// tasks returns the proofs to request from connected post-services.
func (s *Server) tasks(ctx context.Context, running *provers) []contract.Task {
	nodes := s.connected()
	if len(nodes) == 0 {
		return nil
	}
	taken, err := s.deps.Queue.AcquireRemote(ctx, s.holder, nodes)
	if err != nil && ctx.Err() == nil {
		s.deps.Log.Warn("taking PoST tasks failed", "err", err)
	}
	begun := running.snapshot() // such a proof may end after its task was read as open
	open, err := s.deps.Queue.OpenProofs(ctx, nodes)
	if err != nil {
		return taken
	}
	running.stopProved(open)
	return append(taken, slices.DeleteFunc(open, begun)...)
}

// heartbeat renews registrations and tasks until ctx ends.
func (s *Server) heartbeat(ctx context.Context, running *provers) {
	for range s.deps.Queue.Timer().Every(ctx, s.deps.Queue.WorkerTimeout()/12) {
		nodes := s.connected()
		s.countUnknown(ctx, nodes)
		if len(nodes) > 0 {
			if err := s.deps.Queue.RenewConnections(ctx, s.holder, nodes); err != nil && ctx.Err() == nil {
				s.deps.Log.Warn("renewing registrations of post-services failed", "err", err)
			}
		}
		stop, err := s.deps.Queue.Heartbeat(ctx, s.holder, running.heartbeats())
		if err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("heartbeat of PoST tasks failed", "err", err)
		}
		running.stopAll(stop)
	}
}

// do requests one proof and finishes its task.
func (s *Server) do(ctx context.Context, t *contract.Task) {
	log := s.deps.Log.With("smesher", t.Node)
	if t.Timeout > 0 {
		var end context.CancelFunc
		ctx, end = context.WithTimeoutCause(ctx, time.Duration(t.Timeout)*time.Millisecond, errNotNeeded)
		defer end()
	}
	result, err := s.prove(ctx, t)
	if t.Attempt == 0 && err != nil {
		s.concurrentFailed(ctx, t, err)
		return
	}
	finish := contract.FinishRequest{ID: t.ID, Attempt: t.Attempt, Outcome: contract.TaskDone}
	event := "done"
	switch {
	case err == nil:
		finish.Result = protobuf.MustMarshal(result)
	case errors.Is(context.Cause(ctx), errNotNeeded):
		s.metrics.proofs.WithLabelValues("dropped").Inc()
		log.Warn("post-service did not prove in time")
		return
	case errors.Is(err, errNoProof):
		event, finish.Outcome, finish.Text = "wrong", contract.TaskFailed, err.Error()
		log.Error("post-service did not prove", "err", err)
	default:
		event, finish.Outcome, finish.Text, finish.Delay = "gone", contract.TaskRetry, err.Error(), 250
		log.Warn("post-service disconnected while proving", "err", err)
	}
	s.metrics.proofs.WithLabelValues(event).Inc()
	s.finish(ctx, finish)
}

// concurrentFailed handles a post-service that did not prove concurrently to a worker: it is
// retried after a while, as long as the task is open.
func (s *Server) concurrentFailed(ctx context.Context, t *contract.Task, err error) {
	if errors.Is(context.Cause(ctx), errProved) {
		s.fallBack(context.WithoutCancel(ctx), t.Node, "disk")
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
		err := s.deps.Queue.FinishRemote(call, s.holder, r)
		cancel()
		if err == nil {
			return
		}
		if errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest) || ctx.Err() != nil {
			s.deps.Log.Warn("PoST proof not stored", "err", err)
			return
		}
		_ = actor.Sleep(ctx, 200*time.Millisecond)
	}
}

// prove polls until there is a proof (spec 04 §6.3).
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
	if err := s.deps.Queue.MarkProved(ctx, c.link); err != nil {
		s.deps.Log.Warn("storing that the post-service proved failed", "smesher", c.link.Data.Node, "err", err)
	}
}

// verifyRetrying retries verify after internal errors: the post-service does not return the proof
// again.
func (s *Server) verifyRetrying(
	ctx context.Context, id wire.NodeID, challenge wire.Hash32, r *pb.GenProofResponse,
) (*contract.PostProveResult, error) {
	for {
		result, err := s.verify(id, challenge, r)
		if err == nil || errors.Is(err, errNoProof) || ctx.Err() != nil {
			return result, err
		}
		s.deps.Log.Warn("PoST proof verification failed; retrying", "smesher", id, "err", err)
		_ = actor.Sleep(ctx, 5*time.Second)
	}
}

// verify verifies everything that a post-service returned.
func (s *Server) verify(
	id wire.NodeID, challenge wire.Hash32, r *pb.GenProofResponse,
) (*contract.PostProveResult, error) {
	wrong := func(format string, args ...any) error {
		return fmt.Errorf("%w: "+format, append([]any{errNoProof}, args...)...)
	}
	if r.GetMetadata().GetMeta() == nil {
		return nil, wrong("proof without metadata")
	}
	if !bytes.Equal(r.GetMetadata().GetChallenge(), challenge[:]) {
		return nil, wrong("proof for challenge %x, expected %x", r.GetMetadata().GetChallenge(), challenge[:])
	}
	data, err := postDataOf(r.GetMetadata().GetMeta())
	if err != nil {
		return nil, wrong("%w", err)
	}
	params := s.deps.Verifier.Params()
	switch {
	case data.Node != id:
		return nil, wrong("proof of identity %s, expected %s", data.Node, id)
	case data.Nonce == nil:
		return nil, wrong("PoST data has no VRF nonce")
	case data.LabelsPerUnit != params.LabelsPerUnit:
		return nil, wrong("PoST data has %d labels per unit, expected %d", data.LabelsPerUnit, params.LabelsPerUnit)
	}
	proof := r.GetProof()
	if len(proof.GetIndices()) > wire.MaxPostIndices {
		return nil, wrong("proof has %d bytes of indices", len(proof.GetIndices()))
	}
	err = s.deps.Verifier.Verify(&post.Task{
		Proof:  post.Proof{Nonce: proof.GetNonce(), Indices: proof.GetIndices(), Pow: proof.GetPow()},
		Select: post.All(),
		Statement: post.Statement{
			NodeID: id, CommitmentATX: data.Commitment, Challenge: challenge, NumUnits: data.Units,
		},
	})
	if err == nil {
		err = s.deps.Verifier.VerifyNonce(&post.NonceClaim{
			NodeID: id, CommitmentATX: data.Commitment, NumUnits: data.Units,
			LabelsPerUnit: data.LabelsPerUnit, Nonce: *data.Nonce,
		})
	}
	if post.RuleOf(err) != "" {
		return nil, wrong("invalid proof: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("verify: %w", err)
	}
	return &contract.PostProveResult{
		Post: wire.PostV1{Nonce: proof.GetNonce(), Indices: proof.GetIndices(), Pow: proof.GetPow()}, Data: data,
	}, nil
}
