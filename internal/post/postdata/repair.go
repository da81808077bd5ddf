package postdata

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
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
	// Engine, if set, returns what computes the labels of a file with much damage, up to the index end. The cores
	// compute the others.
	Engine func(end uint64) (engine post.Engine, batch uint64, release func(), err error)
	// Confirm, if set, is called before anything is written, if there is damage. Its error ends the repair.
	Confirm func([]Damage) error
	// Repaired, if set, is called for each sector with wrong labels, with the position in bytes of the
	// sector in its file. It must be safe for concurrent use.
	Repaired func(file string, offset, labels uint64)
}

// Damage describes the wrong labels that were found in a file.
type Damage struct {
	File           string
	Wrong, Checked uint64
	// Foreign is set if no label is right, and some could be labels of other data.
	Foreign bool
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
	meta, layout, err := f.metadataAndLayout()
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
		file := &repair{fileCheck: newFileCheck(meta, layout, k), cfg: &cfg, dir: f, labels: layout.InFile(k)}
		file.yield = cfg.Yield
		files = append(files, file)
	}
	return cfg.repair(ctx, files)
}

// repair finds the damage in all files, has it confirmed, and only then rewrites it.
func (c *RepairConfig) repair(ctx context.Context, files []*repair) error {
	if err := c.each(ctx, files, (*repair).find); err != nil {
		return err
	}
	files = slices.DeleteFunc(files, func(r *repair) bool { return len(r.starts) == 0 })
	if len(files) > 0 && c.Confirm != nil {
		var all []Damage
		for _, r := range files {
			all = append(all, Damage{
				File: r.name, Wrong: r.found.bad(), Checked: r.found.bad() + r.found.right, Foreign: r.found.foreign(),
			})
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
	found  survey
	// engine, if set, computes batch labels at a time.
	engine post.Engine
	batch  uint64
	// starts has the first position of each sequence of blocks in which a wrong label was found.
	starts []uint64
}

// repairRun is the number of blocks that are checked at a time.
const repairRun = 1 << 12

// find checks a label of each block, and notes where damage starts. A label that cannot be read counts as wrong.
func (r *repair) find(ctx context.Context, f *os.File) error {
	if info, err := f.Stat(); err != nil || uint64(info.Size()) < r.labels*post.LabelSize {
		return errors.Join(err, &AlteredError{
			File: r.name, Reason: "it is not complete; initialize the data again, which adds what is missing",
		})
	}
	wasWrong := false
	for next := uint64(0); next < r.labels; next += repairRun * r.cfg.Block {
		end := min(next+repairRun*r.cfg.Block, r.labels)
		positions := r.positionsToCheck(next, end)
		right, err := r.found.count(ctx, r.dir, &r.fileCheck, f, positions)
		if err != nil {
			return err
		}
		for _, pos := range positions {
			if !right[pos] && !wasWrong {
				r.starts = append(r.starts, pos)
			}
			wasWrong = !right[pos]
		}
	}
	return nil
}

// positionsToCheck returns a position in each block from start to end: a label known to be wrong, or a random one.
func (r *repair) positionsToCheck(start, end uint64) []uint64 {
	positions := onePerBlock(start, end, r.cfg.Block)
	for _, index := range r.cfg.Wrong {
		if index >= r.first+start && index < r.first+end {
			position := index - r.first
			positions[(position-start)/r.cfg.Block] = position
		}
	}
	return positions
}

// rewrite repairs the damage that find has noted. It uses the engine if a core would need longer than find did.
func (r *repair) rewrite(ctx context.Context, f *os.File) (err error) {
	if err := checkNoHardLinks(f); err != nil {
		return err
	}
	muchDamage := r.found.bad()*r.cfg.Block > max(r.labels/SectorLabels, SectorLabels)
	if r.cfg.Engine != nil && muchDamage {
		var release func()
		if r.engine, r.batch, release, err = r.cfg.Engine(r.first + r.labels); err != nil {
			return err
		}
		defer release()
	}
	next := uint64(0)
	for _, start := range r.starts {
		if start < next {
			continue // it was repaired together with the damage before it
		}
		if next, err = r.repairAround(ctx, f, next, start); err != nil {
			break
		}
	}
	if err = errors.Join(err, diskError(f.Sync())); err == nil {
		r.dir.forgetSlowRanges(r.name)
	}
	return err
}

// onePerBlock returns a random position in each block from first to end.
func onePerBlock(first, end, block uint64) (out []uint64) {
	for ; first < end; first += block {
		out = append(out, first+rand.Uint64N(min(block, end-first)))
	}
	return out
}

// repairAround repairs the batch of a wrong label, and goes backwards and forwards from there until a batch is right.
// The labels before done are right already. It returns the position after the last batch that it has compared.
func (r *repair) repairAround(ctx context.Context, f *os.File, done, position uint64) (next uint64, err error) {
	size := max(r.batch/SectorLabels, 1) * SectorLabels
	next = position - position%size
	for at, wrong := next, true; wrong && at > done; at -= size {
		if wrong, err = r.replace(ctx, f, at-size, size); err != nil {
			return 0, err
		}
	}
	for wrong := true; wrong && next < r.labels; next += size {
		if wrong, err = r.replace(ctx, f, next, min(size, r.labels-next)); err != nil {
			return 0, err
		}
	}
	return next, nil
}

// replace computes count labels from a position on, and writes the sectors that differ. It reports whether any did.
func (r *repair) replace(ctx context.Context, f *os.File, start, count uint64) (wrong bool, err error) {
	if err := r.yieldOrCancel(ctx); err != nil {
		return false, err
	}
	labels := make([]byte, count*post.LabelSize)
	offset := start * post.LabelSize
	job := post.LabelJob{Commitment: r.commitment, N: r.cfg.Scrypt.N, Start: r.first + start}
	if r.engine == nil {
		r.labeler.Range(job.Commitment, job.Start, labels, nil)
	} else if _, err := r.engine.Labels(job, labels); err != nil {
		return false, err
	}
	for want := range slices.Chunk(labels, sectorSize) {
		written, err := r.replaceSector(f, offset, want)
		if err != nil {
			return false, err
		}
		wrong = wrong || written
		offset += sectorSize
	}
	return wrong, nil
}

// replaceSector writes a sector if it is unreadable or differs from want. It writes all of the sector, because
// otherwise the kernel would have to read the rest of a bad one.
func (r *repair) replaceSector(f *os.File, offset uint64, want []byte) (written bool, err error) {
	have := make([]byte, len(want))
	_, err = r.dir.readLabels(r.name, f, have, offset)
	readable := err == nil
	if readable && r.engine != nil {
		r.correctEngineError(r.first+offset/post.LabelSize, have, want)
	}
	if readable && bytes.Equal(have, want) {
		return false, nil
	}
	done := r.dir.watchCall()
	_, err = f.WriteAt(want, int64(offset))
	done()
	if err != nil {
		return false, diskError(err)
	}
	if r.cfg.Repaired != nil {
		r.cfg.Repaired(r.name, offset, countDifferentLabels(have, want))
	}
	return true, nil
}

// correctEngineError checks the first label of a sector in which the engine contradicts the disk. If the engine is
// wrong, this core computes want again.
func (r *repair) correctEngineError(first uint64, have, want []byte) {
	for i := 0; i < len(have); i += post.LabelSize {
		if stored := have[i:][:post.LabelSize]; isBlank(stored) || bytes.HasPrefix(want[i:], stored) {
			continue
		}
		right := r.labeler.Label(post.Place{Commitment: r.commitment, Index: first + uint64(i/post.LabelSize)})
		if !bytes.HasPrefix(want[i:], right[:post.LabelSize]) {
			r.labeler.Range(r.commitment, first, want, nil)
		}
		return
	}
}

// countDifferentLabels counts the labels that differ.
func countDifferentLabels(a, b []byte) (n uint64) {
	for i := 0; i < len(a); i += post.LabelSize {
		if !bytes.Equal(a[i:i+post.LabelSize], b[i:i+post.LabelSize]) {
			n++
		}
	}
	return n
}
