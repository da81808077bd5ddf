package postdata

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/network"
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
	Nonces  uint32      // of a pass, a multiple of 16; with 0 the scheduler chooses
	Threads int         // of the default Scheduler
	Nice    int         // level by which the threads' priority is lowered (see cpu.Nice)
	Cores   cpu.Cores   // that the threads are pinned to
	// Scheduler, if set, shares the machine with other proofs; see Job for Deadline.
	Scheduler *Scheduler
	Deadline  time.Time
	// Solver solves proofs of work on this machine, and Remote on others, RemotePows of them at a time. One of the two
	// is required; with both, the first solution counts.
	Solver, Remote PowSolver
	RemotePows     int
	// Pow, if set, verifies the solutions, at once and with the proof. It is needed with Remote.
	Pow post.PowHasher
	// Finished, if set, is called with the cost of a proof before it is returned, unless it was saved earlier.
	Finished func(Cost)
	// Progress, if set, is called after each step with the state of the pass and the bytes
	// that the step read. Calls are one after another and must not block.
	Progress func(pass Pass, read uint64)
	// SaveEvery is how often the work is saved in the directory, so that Prove resumes it
	// after a restart; default 30 s. SaveFailed, if set, is called when that fails.
	SaveEvery  time.Duration
	SaveFailed func(error)
	// Damaged, if set, is called with the first label of each sector that is found to be unreadable, and with each
	// wrong label that is found. It must be safe for concurrent use.
	Damaged func(index uint64, err error)
}

func (c *ProveConfig) setDefaults() {
	if c.SaveEvery <= 0 {
		c.SaveEvery = defaultSaveEvery
	}
	if c.Scheduler == nil {
		c.Scheduler = NewScheduler(c.Threads)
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
	if cfg.Nonces%post.NoncesPerGroup != 0 || cfg.Nonces > post.NumNonces {
		return nil, nil, post.ErrNonceRange
	}
	p, err := newProver(dir, challenge, cfg)
	if err != nil {
		return nil, nil, err
	}
	proof, err := p.prove(ctx)
	return proof, p.meta, err
}

// newProver checks a directory, and loads its work.
func newProver(dir Dir, challenge wire.Hash32, cfg ProveConfig) (*prover, error) {
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w in %s", ErrMetadataMissing, dir)
	}
	if err != nil {
		return nil, err
	}
	defer f.close()
	cfg.setDefaults()
	p := &prover{cfg: cfg, dir: dir, challenge: challenge}
	if p.meta, err = f.metadata(); err != nil {
		return nil, err
	}
	if err := p.prepare(f); err != nil {
		return nil, err
	}
	p.mayUseCache = p.layout.Labels*post.LabelSize <= maxCached
	p.load(f)
	return p, nil
}

// prepare computes the difficulties and checks the files, before hours of work.
func (p *prover) prepare(f *folder) (err error) {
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
	if p.powDifficulty, err = post.ScalePowDifficulty(p.cfg.Params.PowDifficulty, p.meta.NumUnits); err != nil {
		return err
	}
	if err = f.checkSizes(p.layout); err != nil {
		return err
	}
	p.disks, err = f.filesByDisk(p.layout)
	return err
}

// job describes the proof to the scheduler.
func (p *prover) job() Job {
	params := &p.cfg.Params
	j := Job{
		Devices: make(map[string]uint64), Deadline: p.cfg.Deadline, Nonces: p.cfg.Nonces,
		Hashes: forecast.Hashes(p.powDifficulty), Local: p.cfg.Solver != nil,
		Model: forecast.New(network.PostParams{
			K1: params.K1, K2: params.K2, LabelsPerUnit: params.LabelsPerUnit, PowDifficulty: params.PowDifficulty,
		}),
	}
	if p.cfg.Remote != nil {
		j.Remote = max(p.cfg.RemotePows, 1)
	}
	for device, files := range p.disks {
		for _, k := range files {
			j.Devices[device] += p.layout.InFile(k) * post.LabelSize
		}
	}
	return j
}

// prove returns the proof. One that was saved is verified like a new one.
func (p *prover) prove(ctx context.Context) (*post.Proof, error) {
	var cost Cost
	var err error
	if p.work.Proof == nil {
		if p.work.Start >= post.NumNonces {
			return nil, ErrNoProof
		}
		cost, err = p.run(ctx)
	}
	if err == nil {
		if err := p.verify(p.work.Proof); err != nil {
			return nil, errors.Join(err, p.inFolder((*folder).removeWork)) // the saved hits are wrong as well
		}
	}
	// The work is saved after an error too, so that the next call resumes it.
	if time.Since(p.saved) >= min(saveAtEnd, p.cfg.SaveEvery) {
		p.save()
	}
	if err != nil {
		return nil, err
	}
	// A proof that was loaded from saved work has no passes, and so no cost to report.
	if cost.Passes > 0 && p.cfg.Finished != nil {
		p.cfg.Finished(cost)
	}
	return p.work.Proof, nil
}

// run has the scheduler do the work. It is saved in the background, so that a slow disk does not hold the cores.
func (p *prover) run(ctx context.Context) (Cost, error) {
	saver, saving := actor.NewGroup(ctx)
	defer saver.Stop()
	saver.Spawn(func() { p.saveChanges(saving) })
	return p.cfg.Scheduler.Run(saving, p.job(), p)
}

// inFolder calls f with the open directory.
func (p *prover) inFolder(f func(*folder) error) error {
	opened, err := p.dir.open()
	if err != nil {
		return err
	}
	defer opened.close()
	return f(opened)
}

// verify verifies all indices, and the proof of work unless it was solved in this process.
func (p *prover) verify(proof *post.Proof) error {
	params := p.cfg.Params
	// Only the proof is in question here, so the verifier accepts the size that the data has.
	params.MinNumUnits = p.meta.NumUnits
	params.MaxNumUnits = p.meta.NumUnits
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
	// An error that names a rule means an invalid proof. Any other error is a failure of the verifier.
	if post.RuleOf(err) != "" {
		return fmt.Errorf("%w: %w", ErrInvalidProof, err)
	}
	return err
}

func canceled(ctx context.Context) error {
	return fmt.Errorf("%w: %w", ErrCanceled, context.Cause(ctx))
}
