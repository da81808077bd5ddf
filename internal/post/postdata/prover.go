package postdata

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// prover is the Work of a proof of files. While it waits for its turn, it has no open file, buffer or thread.
type prover struct {
	cfg           ProveConfig
	dir           Dir
	challenge     wire.Hash32
	meta          *post.Metadata
	layout        post.Layout
	disks         map[string][]uint64 // numbers of files by device
	limit         post.Difficulty
	powDifficulty [32]byte
	// mayUseCache allows reads through the kernel's cache.
	mayUseCache bool
	// unreadable counts the sectors of the pass.
	unreadable atomic.Int64
	// changed notifies of work that is not saved.
	changed actor.Signal
	saved   time.Time

	mu   sync.Mutex // hits are rare, and batches large
	work provingWork
	// scanner and tally exist from the first reading of a pass on.
	scanner *post.Scanner
	tally   *post.Tally
}

var _ Work = (*prover)(nil)

// Missing implements Work. It sizes the pass unless its reading has begun, and returns its groups without k2pow.
func (p *prover) Missing(nonces uint32) (groups []uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &p.work
	before := p.work.End
	if w.Scanned == nil {
		w.End = min(w.Start+nonces, post.NumNonces)
	}
	for group := post.NonceGroup(w.Start); group < post.NonceGroup(w.End); group++ {
		if _, ok := w.Pows[group]; !ok {
			groups = append(groups, group)
		}
	}
	if w.End != before {
		p.progress(0)
	}
	return groups
}

// Solve implements Work.
func (p *prover) Solve(ctx context.Context, group uint32, remote bool) error {
	task := post.PowTask{
		Group: uint8(group), Challenge: [8]byte(p.challenge[:8]), NodeID: p.meta.NodeID, Difficulty: p.powDifficulty,
	}
	solver := p.cfg.Solver
	if remote {
		solver = p.cfg.Remote
	}
	pow, err := solver.Solve(ctx, task)
	pow &= post.MaxPow // another machine may have set the top byte, which solves nothing and makes the proof weak
	if err == nil && p.cfg.Pow != nil {
		var ok bool
		if ok, err = task.Check(p.cfg.Pow, pow); err == nil && !ok {
			err = fmt.Errorf("%d is no solution", pow)
		}
	}
	if err != nil {
		return fmt.Errorf("solve pow of nonce group %d: %w", group, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.work.Pows[group] = pow
	p.progress(0)
	return nil
}

// Read implements Work. It scans the files on the turn's disk, and reports whether the proof is found.
func (p *prover) Read(ctx context.Context, turn *Turn) (found bool, err error) {
	f, err := p.dir.open()
	if err != nil {
		return false, fmt.Errorf("prove: %w", err)
	}
	defer f.close()
	// The lock keeps others from deleting labels. A proof does not depend on it: a repair of many hours
	// must not cost an epoch.
	if unlock, err := f.lockShared(); err == nil {
		defer unlock()
	}
	scanner, err := p.beginReading()
	if err != nil {
		return false, err
	}
	err = newScan(p, f, turn).run(ctx, scanner)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.work.Proof != nil {
		return true, nil
	}
	return false, err
}

// beginReading fixes the nonces of the pass, and returns their scanner.
func (p *prover) beginReading() (_ *post.Scanner, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.scanner != nil {
		return p.scanner, nil
	}
	w := &p.work
	var pows []uint64
	for group := post.NonceGroup(w.Start); group < post.NonceGroup(w.End); group++ {
		pows = append(pows, w.Pows[group])
	}
	if p.scanner, err = post.NewScanner(p.challenge, w.Start, pows, p.limit); err != nil {
		return nil, err
	}
	scanned := make([]uint64, p.layout.Files)
	copy(scanned, w.Scanned)
	w.Scanned = scanned
	p.tally = post.NewTally(p.scanner, p.cfg.Params.K2)
	for nonce, indices := range w.Good { // a resumed pass begins with the hits that it has saved
		for _, index := range indices {
			p.tally.Add([]post.Hit{{Nonce: nonce, Index: index}})
		}
	}
	return p.scanner, nil
}

// EndPass implements Work. It returns the number of nonces of the pass, and resets the work for the next nonces.
func (p *prover) EndPass() (nonces uint32, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &p.work
	nonces = w.End - w.Start
	w.Start = w.End
	w.Scanned = nil
	w.Good = nil
	p.scanner = nil
	p.tally = nil
	p.unreadable.Store(0)
	if w.Proof == nil && w.Start >= post.NumNonces {
		return nonces, ErrNoProof
	}
	return nonces, nil
}

// progress reports a step that has read some bytes. The caller holds the mutex.
func (p *prover) progress(read uint64) {
	if len(p.work.Pows) > 0 { // otherwise there is nothing to save
		p.changed.Notify()
	}
	if p.cfg.Progress != nil {
		p.cfg.Progress(p.work.pass(), read)
	}
}
