package postdata

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/smeshery/smeshery/internal/engine/cpu"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PowSolver solves the proofs of work of a pass. A randomx.Hasher implements it, or a
// remote service.
type PowSolver interface {
	Solve(ctx context.Context, task post.PowTask) (pow uint64, err error)
}

// ProveConfig configures Prove (spec 02 §7.1).
type ProveConfig struct {
	Params  post.Params // K1, K2, PowDifficulty, Scrypt; LabelsPerUnit must be the data's
	Nonces  uint32      // of a pass; a multiple of 16
	Threads int         // at least 1
	Nice    int         // level by which the threads' priority is lowered (see cpu.Nice)
	Cores   cpu.Cores   // that the threads are pinned to
	// Scheduler, if set, shares the machine with other proofs by Deadline. Without a deadline, a proof
	// runs after those that have one or began before it.
	Scheduler *Scheduler
	Deadline  time.Time
	Solver    PowSolver
	// RemotePows is the number of proofs of work that Solver gets at a time if it uses other
	// machines; 0 if it uses this one.
	RemotePows int
	// Pow, if set, verifies the solutions of Solver, at once and with the proof. It is
	// needed if Solver is not part of this process.
	Pow post.PowHasher
	// Progress, if set, is called after each step with the state of the pass and the bytes
	// that the step read. Calls are one after another and must not block.
	Progress func(pass Pass, read uint64)
	// SaveEvery is how often the work is saved in the directory, so that Prove resumes it
	// after a restart; default 30 s. SaveFailed, if set, is called when that fails.
	SaveEvery  time.Duration
	SaveFailed func(error)
	// Damaged, if set, is called for each sector whose labels were computed because it cannot be
	// read, and for each wrong label that is found. It must be safe for concurrent use.
	Damaged func(error)
}

func (c *ProveConfig) setDefaults() {
	c.Threads = max(c.Threads, 1)
	if c.SaveEvery <= 0 {
		c.SaveEvery = defaultSaveEvery
	}
	if c.Scheduler == nil {
		c.Scheduler = NewScheduler(c.Threads)
	}
	if c.Deadline.IsZero() {
		c.Deadline = time.Now().AddDate(100, 0, 0)
	}
}

// Pass is the state of one pass over the data.
type Pass struct {
	Start, End uint32 // nonces [Start, End)
	Solved     uint32 // nonce groups with a proof of work
	Scanned    uint64 // bytes
}

// Prove returns a proof of the directory's data and verifies it in full. It scans the data
// pass by pass until a nonce has K2 labels (spec 02 §7), and resumes what an earlier call
// for the same challenge saved. It fails with ErrNoProof if none of the 4096 nonces
// has enough, with an *AlteredError if a file is missing or has a wrong size, with
// ErrInvalidProof if most labels are wrong, and with ErrCanceled when ctx ends.
func Prove(ctx context.Context, dir Dir, challenge wire.Hash32, cfg ProveConfig) (*post.Proof, *post.Metadata, error) {
	if cfg.Nonces == 0 || cfg.Nonces%post.NoncesPerGroup != 0 || cfg.Nonces > post.NumNonces {
		return nil, nil, post.ErrNonceRange
	}
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("%w in %s", ErrMetadataMissing, dir)
	}
	if err != nil {
		return nil, nil, err
	}
	defer f.close()
	// The lock keeps others from deleting labels. A proof does not depend on it: a repair of many hours
	// must not cost an epoch.
	if unlock, err := f.share(); err == nil {
		defer unlock()
	}
	meta, err := f.metadata()
	if err != nil {
		return nil, nil, err
	}
	cfg.setDefaults()
	cfg.Scheduler.active.Add(1)
	defer atEnd(ctx, func() { cfg.Scheduler.active.Add(-1) })()
	p := &prover{cfg: cfg, dir: f, challenge: challenge, meta: meta}
	if err := p.prepare(); err != nil {
		return nil, nil, err
	}
	proof, err := p.prove(ctx)
	return proof, meta, err
}

type prover struct {
	cfg       ProveConfig
	dir       *folder
	challenge wire.Hash32
	meta      *post.Metadata
	layout    post.Layout
	disks     map[uint64][]uint64 // numbers of files by device
	limit     post.Difficulty
	scaled    [32]byte
	work      provingWork
	saved     time.Time
}

// prepare computes the difficulties and checks the files, before hours of work.
func (p *prover) prepare() (err error) {
	if p.layout, err = p.meta.Layout(); err != nil {
		return err
	}
	if want := p.cfg.Params.LabelsPerUnit; want != p.meta.LabelsPerUnit {
		return &MismatchError{
			Param: "LabelsPerUnit", Have: fmt.Sprint(p.meta.LabelsPerUnit), Expected: fmt.Sprint(want),
		}
	}
	if p.limit, err = post.ProvingDifficulty(p.cfg.Params.K1, p.layout.Labels); err != nil {
		return err
	}
	if p.scaled, err = post.ScalePowDifficulty(p.cfg.Params.PowDifficulty, p.meta.NumUnits); err != nil {
		return err
	}
	if err = p.dir.checkSizes(p.layout); err != nil {
		return err
	}
	p.disks, err = p.dir.filesByDisk(p.layout)
	return err
}

// prove works pass by pass. A proof that was saved is verified like a new one.
func (p *prover) prove(ctx context.Context) (*post.Proof, error) {
	p.load()
	for p.work.Proof == nil {
		if p.work.Start >= post.NumNonces {
			return nil, ErrNoProof
		}
		proof, err := p.passWithPauses(ctx)
		if err != nil {
			p.save(min(saveAtEnd, p.cfg.SaveEvery))
			return nil, err
		}
		p.work.Proof = proof
		p.work.next(p.cfg.Nonces)
	}
	if err := p.verify(p.work.Proof); err != nil {
		return nil, errors.Join(err, p.dir.removeWork()) // good labels depend on those on disk
	}
	p.save(min(saveAtEnd, p.cfg.SaveEvery))
	return p.work.Proof, nil
}

// verify verifies all indices, and the proof of work unless it was solved in this process.
func (p *prover) verify(proof *post.Proof) error {
	params := p.cfg.Params
	params.MinNumUnits, params.MaxNumUnits = p.meta.NumUnits, p.meta.NumUnits
	v, err := post.NewVerifier(params, p.cfg.Pow, 1)
	if err != nil {
		return err
	}
	err = v.Verify(&post.Task{
		Proof: *proof, Select: post.All(), PowVerified: p.cfg.Pow == nil,
		Statement: post.Statement{
			NodeID: p.meta.NodeID, CommitmentATX: p.meta.CommitmentATX,
			Challenge: p.challenge, NumUnits: p.meta.NumUnits,
		},
	})
	if post.RuleOf(err) != "" {
		return fmt.Errorf("%w: %w", ErrInvalidProof, err)
	}
	return err
}

// pass solves the missing proofs of work of the pass and scans the data. Without a
// proof, it returns nil.
func (p *prover) pass(ctx context.Context) (*post.Proof, error) {
	if err := p.solve(ctx); err != nil {
		return nil, err
	}
	w := &p.work
	scanner, err := post.NewScanner(p.challenge, w.Start, w.Pows[post.NonceGroup(w.Start):], p.limit)
	if err != nil {
		return nil, err
	}
	s := newScan(ctx, p, scanner)
	defer s.stop(nil)
	err = s.run(scanner)
	switch {
	case ctx.Err() != nil && !s.won:
		return nil, canceled(ctx)
	case err != nil || !s.won:
		return nil, err
	}
	proof := post.Finish(s.nonce, s.indices, w.Pows[post.NonceGroup(s.nonce)], p.layout.Labels)
	return &proof, nil
}

func (p *prover) progress(pass Pass, read uint64) {
	if p.cfg.Progress != nil {
		p.cfg.Progress(pass, read)
	}
}

func canceled(ctx context.Context) error {
	return fmt.Errorf("%w: %w", ErrCanceled, context.Cause(ctx))
}
