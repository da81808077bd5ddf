package postdata

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/post"
)

// CheckConfig selects the labels of a directory to recompute (spec 02 §6).
type CheckConfig struct {
	Scrypt   post.Scrypt
	From, To *uint64 // files, inclusive; nil is the first and the last
	Percent  float64 // of the labels of each file; 100 is all of them
	Last     bool    // also the last label of each file, which a truncated file lacks
	Threads  int     // at least 1
	Rand     *rand.Rand
	// Nice is the level by which the threads' priority is lowered (see cpu.Nice).
	Nice int
	// Yield, if set, is called before each batch of labels. It may wait for more urgent work, until ctx ends.
	Yield func(ctx context.Context)
}

// Check recomputes a random part of the labels on disk. It fails with an *AlteredError
// at a wrong, missing or unreadable label of the first file that has one. It does not check sizes of
// files, surplus files and the VRF nonce.
func Check(ctx context.Context, dir Dir, cfg CheckConfig) error {
	f, err := dir.open()
	if err != nil {
		return fmt.Errorf("check labels: %w", err)
	}
	defer f.close()
	meta, layout, err := f.metadataAndLayout()
	if err != nil {
		return err
	}
	labelers := make([]*post.Labeler, max(cfg.Threads, 1))
	for i := range labelers {
		if labelers[i], err = post.NewLabeler(cfg.Scrypt); err != nil {
			return err
		}
	}
	from := uint64(0)
	to := layout.Files - 1
	if cfg.From != nil {
		from = *cfg.From
	}
	if cfg.To != nil {
		to = *cfg.To
	}
	if cfg.Rand == nil {
		cfg.Rand = rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	}
	for k := from; k <= to && k < layout.Files; k++ {
		file := newFileCheck(meta, layout, k)
		file.nice = cfg.Nice
		file.yield = cfg.Yield
		if err := file.checkSample(ctx, f, &cfg, layout.InFile(k), labelers); err != nil {
			return err
		}
	}
	return nil
}

// checkSample compares the labels that cfg selects in a file with so many labels.
func (c *fileCheck) checkSample(
	ctx context.Context, dir *folder, cfg *CheckConfig, labels uint64, labelers []*post.Labeler,
) error {
	for positions := range sample(cfg.Rand, labels, cfg.Percent) {
		if err := c.runThreads(ctx, dir, positions, labelers); err != nil {
			return err
		}
	}
	if cfg.Last {
		return c.runThreads(ctx, dir, []uint64{labels - 1}, labelers[:1])
	}
	return nil
}

// sampleBatch is the largest number of positions in memory.
const sampleBatch = 1 << 20

// sample draws distinct positions and yields them sorted, in one or more batches. A small sample is drawn directly. For
// a large one it walks over all labels and decides for each, which bounds the memory.
func sample(r *rand.Rand, labels uint64, percent float64) iter.Seq[[]uint64] {
	return func(yield func([]uint64) bool) {
		stillToDraw := uint64(float64(labels) * min(max(percent, 0), 100) / 100)
		if stillToDraw <= min(labels/8, sampleBatch) {
			yield(draw(r, labels, stillToDraw))
			return
		}
		batch := make([]uint64, 0, min(stillToDraw, sampleBatch))
		for pos := uint64(0); stillToDraw > 0; pos++ {
			// A label is chosen with the probability left/remaining, which gives exactly the requested number.
			if r.Uint64N(labels-pos) >= stillToDraw {
				continue
			}
			batch = append(batch, pos)
			stillToDraw--
			if stillToDraw == 0 || len(batch) == sampleBatch {
				if !yield(batch) {
					return
				}
				batch = batch[:0]
			}
		}
	}
}

// draw returns count distinct positions, sorted. It repeats duplicates, so there must be few.
func draw(r *rand.Rand, labels, count uint64) []uint64 {
	seen := make(map[uint64]struct{}, count)
	for uint64(len(seen)) < count {
		seen[r.Uint64N(labels)] = struct{}{}
	}
	return slices.Sorted(maps.Keys(seen))
}

// fileCheck compares the labels of one file with computed labels.
type fileCheck struct {
	name       string
	first      uint64 // the index of the file's first label
	commitment [32]byte
	labeler    *post.Labeler
	nice       int
	yield      func(context.Context)
}

// newFileCheck returns the check of file k. It has no labeler yet.
func newFileCheck(m *post.Metadata, layout post.Layout, k uint64) fileCheck {
	return fileCheck{
		name: FileName(k), first: layout.FirstOf(k), commitment: post.Commitment(m.NodeID, m.CommitmentATX),
	}
}

// yieldOrCancel returns an error if ctx has ended, after it has waited for more urgent work.
func (c *fileCheck) yieldOrCancel(ctx context.Context) error {
	if c.yield != nil {
		c.yield(ctx)
	}
	if ctx.Err() != nil {
		return canceled(ctx)
	}
	return nil
}

// CheckLabel compares one label with the computed one. It fails with an *AlteredError if it is wrong or unreadable.
func CheckLabel(ctx context.Context, dir Dir, scrypt post.Scrypt, index uint64) error {
	f, err := dir.open()
	if err != nil {
		return fmt.Errorf("check labels: %w", err)
	}
	defer f.close()
	meta, layout, err := f.metadataAndLayout()
	if err != nil || index >= layout.Labels {
		return err
	}
	c := newFileCheck(meta, layout, index/layout.LabelsPerFile)
	if c.labeler, err = post.NewLabeler(scrypt); err != nil {
		return err
	}
	return c.run(ctx, f, []uint64{index - c.first})
}

// runThreads compares positions of one file, with a thread for each labeler.
func (c *fileCheck) runThreads(ctx context.Context, dir *folder, positions []uint64, labelers []*post.Labeler) error {
	threads, ctx := actor.NewGroup(ctx)
	for i, labeler := range labelers {
		part := *c
		part.labeler = labeler
		from := len(positions) * i / len(labelers)
		to := len(positions) * (i + 1) / len(labelers)
		threads.Go(func() error {
			cpu.Nice(c.nice)
			return part.run(ctx, dir, positions[from:to])
		})
	}
	return threads.Wait()
}

// run compares positions of one file.
func (c *fileCheck) run(ctx context.Context, dir *folder, positions []uint64) error {
	f, err := dir.open(c.name)
	if err != nil {
		return fmt.Errorf("check labels: %w", err)
	}
	defer dir.closeFile(f)
	return c.compute(ctx, positions, func(pos uint64, want [post.LabelSize]byte) error {
		err := c.compare(dir, f, pos, want)
		if errors.Is(err, syscall.EIO) {
			return &AlteredError{File: c.name, Offset: pos * post.LabelSize, Reason: "label cannot be read"}
		}
		return err
	})
}

// compute calls visit with the labels at positions of the file, until it fails. It computes them in
// batches of the labeler's preferred size.
func (c *fileCheck) compute(
	ctx context.Context, positions []uint64, visit func(pos uint64, want [post.LabelSize]byte) error,
) error {
	for group := range slices.Chunk(positions, c.labeler.Lanes()) {
		if err := c.yieldOrCancel(ctx); err != nil {
			return err
		}
		places := make([]post.Place, len(group))
		want := make([]post.FullLabel, len(group))
		for i, pos := range group {
			places[i] = post.Place{Commitment: c.commitment, Index: c.first + pos}
		}
		c.labeler.Fill(places, want)
		for i, pos := range group {
			if err := visit(pos, want[i].Short()); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *fileCheck) compare(dir *folder, f *os.File, pos uint64, want [post.LabelSize]byte) error {
	var got [post.LabelSize]byte
	offset := pos * post.LabelSize
	if _, err := dir.readLabels(c.name, f, got[:], offset); err != nil {
		if errors.Is(err, io.EOF) {
			return &AlteredError{File: c.name, Offset: offset, Reason: "label is missing", Missing: true}
		}
		return fmt.Errorf("check labels: %w", err)
	}
	if got != want {
		return &AlteredError{File: c.name, Offset: offset, Reason: fmt.Sprintf("label is %x, should be %x", got, want)}
	}
	return nil
}
