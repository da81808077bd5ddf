package postdata

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"

	"github.com/smeshery/smeshery/internal/engine/cpu"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// SectorLabels is the number of labels in what disks lose at once: 4 KiB.
const SectorLabels = 256

// RepairConfig selects what Repair checks.
type RepairConfig struct {
	Scrypt post.Scrypt
	// Block is the number of labels of which one is checked: SectorLabels, or 1 for all labels.
	Block uint64
	// Files are the first and the last file, inclusive.
	Files [2]uint64
	// Threads is how many files are checked at a time.
	Threads int
	// Nice and Yield are as in CheckConfig.
	Nice  int
	Yield func(ctx context.Context)
	// Wrong are the indices of labels that are known to be wrong. Their blocks are always checked at these labels.
	Wrong []uint64
	// Confirm, if set, is called before anything is written, if there is damage. Its error ends the repair.
	Confirm func([]Damage) error
	// Repaired, if set, is called for each block with wrong labels, with the position in bytes of the
	// block in its file. It must be safe for concurrent use.
	Repaired func(file string, offset, labels uint64)
}

// Damage describes the wrong labels that were found in a file.
type Damage struct {
	File           string
	Wrong, Checked uint64
}

// Repair finds blocks with wrong labels, and rewrites these labels. Where it finds one, it also checks
// the blocks beside it. Missing labels at the end of a file are an *AlteredError: initializing adds
// them.
func Repair(ctx context.Context, dir Dir, cfg RepairConfig) error {
	f, err := dir.open()
	if err != nil {
		return fmt.Errorf("repair labels: %w", err)
	}
	defer f.close()
	meta, layout, err := f.described()
	if err != nil {
		return err
	}
	if cfg.Files[0] > min(cfg.Files[1], layout.Files-1) {
		return fmt.Errorf("repair labels: no file is selected; the data has files 0 to %d", layout.Files-1)
	}
	unlock, err := f.lock()
	if err != nil {
		return err
	}
	defer unlock()
	var files []*repair
	for k := cfg.Files[0]; k <= cfg.Files[1] && k < layout.Files; k++ {
		files = append(files, &repair{cfg: &cfg, dir: f, labels: layout.InFile(k), fileCheck: fileCheck{
			name: FileName(k), first: layout.FirstOf(k), commitment: post.Commitment(meta.NodeID, meta.CommitmentATX),
			yield: cfg.Yield,
		}})
	}
	return cfg.repair(ctx, files)
}

func (c *RepairConfig) repair(ctx context.Context, files []*repair) error {
	if err := c.each(ctx, files, (*repair).find); err != nil {
		return err
	}
	files = slices.DeleteFunc(files, func(r *repair) bool { return len(r.starts) == 0 })
	if len(files) > 0 && c.Confirm != nil {
		var all []Damage
		for _, r := range files {
			all = append(all, r.damage)
		}
		if err := c.Confirm(all); err != nil {
			return err
		}
	}
	return c.each(ctx, files, (*repair).rewrite)
}

// each does a step for all files, with a labeler only for those in progress.
func (c *RepairConfig) each(
	ctx context.Context, files []*repair, step func(*repair, context.Context, *os.File) error,
) error {
	var group actor.Group
	group.SetLimit(max(c.Threads, 1))
	for _, r := range files {
		group.Go(func() (err error) {
			cpu.Nice(c.Nice)
			if r.labeler, err = post.NewLabeler(c.Scrypt); err != nil {
				return err
			}
			defer func() { r.labeler = nil }()
			f, err := r.dir.openFile(r.name, os.O_RDWR)
			if err != nil {
				return fmt.Errorf("repair labels: %w", err)
			}
			defer r.dir.closeFile(f)
			return step(r, ctx, f)
		})
	}
	return group.Wait()
}

// repair is the repair of one file.
type repair struct {
	fileCheck
	cfg    *RepairConfig
	dir    *folder
	labels uint64
	damage Damage
	// starts has the first position of each sequence of blocks in which a wrong label was found.
	starts []uint64
}

// repairRun is the number of blocks that are checked at a time.
const repairRun = 1 << 12

// find checks a label of each block. One that cannot be read is wrong.
func (r *repair) find(ctx context.Context, f *os.File) error {
	if info, err := f.Stat(); err != nil || uint64(info.Size()) < r.labels*post.LabelSize {
		return errors.Join(err, &AlteredError{
			File: r.name, Reason: "it is not complete; initialize the data again, which adds what is missing",
		})
	}
	r.damage.File = r.name
	wasWrong := false
	visit := func(pos uint64, want [post.LabelSize]byte) error {
		defer r.dir.call()()
		wrong := r.compare(f, pos, want) != nil
		if r.damage.Checked++; wrong {
			r.damage.Wrong++
		}
		if wrong && !wasWrong {
			r.starts = append(r.starts, pos)
		}
		wasWrong = wrong
		return nil
	}
	for next := uint64(0); next < r.labels; next += repairRun * r.cfg.Block {
		end := min(next+repairRun*r.cfg.Block, r.labels)
		positions := onePerBlock(next, end, r.cfg.Block)
		for _, index := range r.cfg.Wrong {
			if index >= r.first+next && index < r.first+end {
				positions[(index-r.first-next)/r.cfg.Block] = index - r.first
			}
		}
		if err := r.compute(ctx, positions, visit); err != nil {
			return err
		}
	}
	return nil
}

func (r *repair) rewrite(ctx context.Context, f *os.File) (err error) {
	next := uint64(0)
	for _, start := range r.starts {
		if start < next {
			continue
		}
		if next, err = r.around(ctx, f, start); err != nil {
			return err
		}
	}
	return nil
}

// onePerBlock returns a random position in each block from first to end.
func onePerBlock(first, end, block uint64) (out []uint64) {
	for ; first < end; first += block {
		out = append(out, first+rand.Uint64N(min(block, end-first)))
	}
	return out
}

// around repairs the block of a wrong label, and those before and after it as long as they have
// wrong labels. It returns the position after them.
func (r *repair) around(ctx context.Context, f *os.File, position uint64) (next uint64, err error) {
	if err := writable(f); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Sync()) }()
	start := position - position%r.cfg.Block
	for at, wrong := start, true; wrong && at > 0; {
		at -= r.cfg.Block
		if wrong, err = r.block(ctx, f, at); err != nil {
			return 0, err
		}
	}
	next = start
	for wrong := true; wrong && next < r.labels; next += r.cfg.Block {
		if wrong, err = r.block(ctx, f, next); err != nil {
			return 0, err
		}
	}
	return next, nil
}

// block computes all labels of a block, and writes them if some are wrong.
func (r *repair) block(ctx context.Context, f *os.File, start uint64) (wrong bool, err error) {
	if err := r.proceed(ctx); err != nil {
		return false, err
	}
	want := make([]byte, min(r.cfg.Block, r.labels-start)*post.LabelSize)
	r.labeler.Range(r.commitment, r.first+start, want, nil)
	have := make([]byte, len(want))
	offset := int64(start * post.LabelSize)
	defer r.dir.call()()
	// A sector that cannot be read may be readable once it is written.
	if _, err := f.ReadAt(have, offset); err == nil && bytes.Equal(have, want) {
		return false, nil
	}
	if _, err := f.WriteAt(want, offset); err != nil {
		return false, diskError(err)
	}
	if r.cfg.Repaired != nil {
		r.cfg.Repaired(r.name, uint64(offset), different(have, want))
	}
	return true, nil
}

// different counts the labels that differ.
func different(a, b []byte) (n uint64) {
	for i := 0; i < len(a); i += post.LabelSize {
		if !bytes.Equal(a[i:i+post.LabelSize], b[i:i+post.LabelSize]) {
			n++
		}
	}
	return n
}
