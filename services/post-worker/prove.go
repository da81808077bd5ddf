package postworker

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// prove makes a PoST proof.
func (s *Service) prove(ctx context.Context, j *job) (protobuf.Message, error) {
	var result protobuf.Message
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		err = s.classifyProve(dir, err)
	} else {
		result, err = s.inDir(ctx, j, dir, s.proveIn)
	}
	if err != nil && !errors.Is(err, diskwatch.ErrHung) {
		j.disk.rescan(ctx) // the queue may have outdated data
	}
	return result, err
}

// proveIn checks that a directory has the identity's complete data, and proves it.
func (s *Service) proveIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	var in contract.PostProveInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	// A verification may be hiding these very files under another path. It ends now that the proof is open.
	if err := postdata.PutBack(dir); errors.Is(err, postdata.ErrLocked) {
		return nil, s.classifyProve(dir, err)
	}
	data, _, flaw, err := j.disk.readData(dir)
	switch {
	case err != nil:
		return nil, s.classifyProve(dir, err)
	case data.Node != j.task.Node:
		return nil, fmt.Errorf("%w: %s has data for %s, expected %s", ErrOtherIdentity, dir, data.Node, j.task.Node)
	case flaw != nil:
		return nil, fmt.Errorf("prove %s: the data is not complete: %w", dir, flaw)
	}
	proof, cost, err := s.runProver(ctx, j, dir, in.Challenge, data.Units)
	if err != nil {
		return nil, s.classifyProve(dir, err)
	}
	return &contract.PostProveResult{
		Post: wire.PostV1{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow}, Data: data, Cost: costOf(&cost),
	}, nil
}

func costOf(c *postdata.Cost) contract.ProofCost {
	cores := &c.Rates.CPU
	return contract.ProofCost{
		Device: strings.ToValidUTF8(c.Device[:min(len(c.Device), contract.MaxProofDevice)], ""),
		Bytes:  c.Bytes, Nonces: c.Nonces, Passes: c.Passes,
		Solving: uint64(c.K2Pow.Milliseconds()), Reading: uint64(c.Reading.Milliseconds()),
		ReadRate: uint64(c.Rates.Read), HashRate: uint64(cores.HashRate), ScanRate: uint64(cores.ScanRate),
		RemoteHashRate: uint64(cores.RemoteHashRate), Cores: uint32(cores.Cores), Version: version.Get().Version,
	}
}

// runProver makes a proof, and returns what it has cost. Its proofs of work are solved on this machine, with the help
// of the cluster's k2pow workers, or only by a k2pow server.
func (s *Service) runProver(
	ctx context.Context, j *job, dir postdata.Dir, challenge wire.Hash32, units uint32,
) (proof *post.Proof, cost postdata.Cost, err error) {
	labels, _ := post.NumLabels(units, s.params.LabelsPerUnit)
	j.total.Store(labels * post.LabelSize)
	deadline, _ := ctx.Deadline()
	if j.task.Due > 0 { // proofs are ordered by the end of their gap, since all schedules have the same timeout
		deadline = time.Now().Add(time.Duration(j.task.Due) * time.Millisecond)
	}
	cfg := postdata.ProveConfig{
		Params: s.params, Nonces: s.cfg.Nonces, Threads: s.cfg.Threads, Solver: s.pow, Nice: s.nice(cpu.ProvingNice),
		Scheduler: s.deps.Scheduler, Deadline: deadline, Finished: func(c postdata.Cost) { cost = c },
		Progress: func(pass postdata.Pass, read uint64) {
			j.done.Store(pass.Scanned)
			s.metrics.scanned.Add(float64(read))
		},
		SaveFailed: func(err error) {
			s.deps.Log.Warn("saving the work of a proof failed; it is lost if this worker restarts", "dir", dir,
				"err", err)
		},
		Damaged: func(index uint64, err error) {
			if j.disk.suspects.add(j.task.Node, index) {
				s.deps.Log.Warn("PoST data damaged; it is checked after the proof", "dir", dir, "err", err)
			}
		},
	}
	switch {
	case s.cfg.delegates():
		remote, stop := s.delegate(ctx, j.task, challenge)
		defer stop()
		cfg.Remote = remote
		cfg.Pow = s.pow
		cfg.RemotePows = post.MaxNonceGroup + 1
	case s.cfg.RemoteK2Pow != "":
		backoff := min(s.cfg.Poll, requestBackoff.Max)
		client := &powserver.Client{URL: s.cfg.RemoteK2Pow, Backoff: backoff, Unavailable: func(err error) {
			s.deps.Log.Warn("k2pow server not available; retrying", "err", err)
		}}
		cfg.Solver = nil
		cfg.Remote = client
		cfg.Pow = s.pow
		cfg.RemotePows = powserver.Parallelism
	}
	proof, _, err = postdata.Prove(ctx, dir, challenge, cfg)
	return proof, cost, err
}

// classifyProve returns a retryError for transient errors.
func (s *Service) classifyProve(dir postdata.Dir, err error) error {
	var altered *postdata.AlteredError
	var mismatch *postdata.MismatchError
	switch {
	case errors.As(err, &altered), errors.As(err, &mismatch), errors.Is(err, post.ErrMetadata),
		errors.Is(err, postdata.ErrMetadataMissing), errors.Is(err, postdata.ErrNoProof),
		errors.Is(err, postdata.ErrInvalidProof), errors.Is(err, postdata.ErrRefused), post.RuleOf(err) != "":
		return fmt.Errorf("prove %s: %w", dir, err)
	}
	return &retryError{error: fmt.Errorf("prove %s: %w", dir, err), after: min(s.cfg.Retry, 5*time.Second)}
}

// solve solves a proof of work for another worker. The attempt is short, because the difficulty follows from a size
// that this other worker has only claimed.
func (s *Service) solve(ctx context.Context, j *job) (protobuf.Message, error) {
	var in contract.K2PowInput
	if err := protobuf.Unmarshal(j.task.Input, &in); err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.K2PowAttempt)
	defer cancel()
	pow, err := s.pow.Solve(ctx, post.PowTask{
		Group: in.Group, Challenge: in.Challenge, NodeID: j.task.Node, Difficulty: in.Difficulty,
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, errYielded
	}
	if err != nil {
		return nil, &retryError{error: fmt.Errorf("k2pow: %w", err), after: min(s.cfg.Retry, 5*time.Second)}
	}
	return &contract.K2PowResult{Pow: pow}, nil
}
