package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// errResized stops a task that reads data whose size changes. It is repeated at once.
var errResized = errors.New("the size of the data has changed")

// resize gives existing data the size of a task, and reports whether it is complete then. The data can be proved all
// the time: additional labels are written first, and the size in the metadata changes only between two proofs.
func (s *Service) resize(ctx context.Context, j *job, opts *postdata.Options) (complete bool, _ error) {
	data, _, _, err := j.disk.readData(opts.Dir)
	switch {
	case errors.Is(err, postdata.ErrMetadataMissing):
		return false, nil // there is no data yet
	case err != nil:
		return false, err
	case data.Units == opts.NumUnits && data.Growing == 0:
		return false, nil // the size is right, and the caller completes the labels
	case data.Units > opts.NumUnits && opts.Deletable == 0:
		return false, fmt.Errorf(`%w: it has %d units, the task %d; shrink it with "smeshery identity units"`,
			postdata.ErrUnconfirmed, data.Units, opts.NumUnits)
	case data.Units < opts.NumUnits:
		if err := postdata.Grow(ctx, *opts); err != nil {
			return false, err
		}
	}

	err = s.switchSize(ctx, j, opts)
	if errors.Is(err, postdata.ErrUnconfirmed) && data.Units == opts.NumUnits {
		// A growth was called off, and the deletion of its labels is not confirmed. They stay, and do no harm.
		opts.Deletable = 0
		return data.Complete, nil
	}
	if err != nil {
		return false, err
	}
	s.deps.Log.Info("PoST data resized", "smesher", opts.NodeID, "dir", opts.Dir, "from", data.Units,
		"units", opts.NumUnits)
	data, _, _, err = j.disk.readData(opts.Dir)
	return data.Complete, err
}

// switchSize writes the new size to the metadata, and deletes the labels beyond it. It fails while the data is being
// proved. Other jobs that read the data are stopped, and then repeated.
func (s *Service) switchSize(ctx context.Context, j *job, opts *postdata.Options) error {
	if ctx.Err() != nil { // the request may have been withdrawn
		return context.Cause(ctx)
	}
	isProof := func(other *job) bool { return other.is(contract.PostProve, opts.NodeID) }
	if s.running.has(isProof) { // the queue assigns the task again after the proof
		return fmt.Errorf("%w: %s is being proved", postdata.ErrLocked, opts.Dir)
	}
	isReader := func(other *job) bool { return isProof(other) || other.is(contract.PostCheck, opts.NodeID) }
	s.running.stopMatching(isReader, errResized)
	j.disk.markOutdated(opts.NodeID) // a scan could compare the old metadata with the new files
	if err := postdata.SetUnits(opts.Dir, opts.NumUnits, opts.Deletable); err != nil {
		return err
	}
	s.running.stopMatching(isReader, errResized) // a reader may have begun in between
	return nil
}

// findSource returns the copy from which a task may read labels. The disk is nil if the task has no source, or if this
// worker lacks its disk.
func (s *Service) findSource(ctx context.Context, task *contract.Task) (*disk, postdata.Dir) {
	if task.SourceDisk == "" {
		return nil, postdata.Dir{}
	}
	path := task.SourceDir
	for _, d := range s.disks {
		if contract.DiskName(d.offeredSecret()) != task.SourceDisk {
			continue
		}
		// Clones of a whole disk have the same name, so the path decides among them.
		hasPath := path == "" || within(d.Path, path) || d.findingAt(path) != nil
		if !hasPath {
			continue
		}
		if dir, err := d.dirOf(ctx, task.Node, path); err == nil {
			return d, dir
		}
	}
	return nil, postdata.Dir{}
}

// withSource returns an engine that reads labels from the task's source, and has next compute only the missing ones.
func (s *Service) withSource(ctx context.Context, j *job, next post.Engine) post.Engine {
	sourceDisk, from := s.findSource(ctx, j.task)
	if sourceDisk == nil {
		return next
	}
	return &postdata.Source{Dir: from, Next: next, Watch: func(read func() ([]byte, error)) ([]byte, error) {
		s.waitForProofs(ctx, sourceDisk)
		return diskwatch.Run(ctx, from.String(), s.cfg.DiskTimeout, func(context.Context) ([]byte, error) {
			return read()
		})
	}}
}

// copyLabels copies label files from the task's source, if this worker has it, and the target has no data of another
// size. What it does not copy is left to the engine.
func (s *Service) copyLabels(ctx context.Context, j *job, opts *postdata.Options) error {
	sourceDisk, from := s.findSource(ctx, j.task)
	if sourceDisk == nil {
		return nil
	}
	if existing, _ := postdata.LoadMetadata(opts.Dir); existing != nil && existing.NumUnits != opts.NumUnits {
		return nil
	}
	_, err := diskwatch.Run(ctx, from.String(), s.cfg.DiskTimeout, func(ctx context.Context) (contract.None, error) {
		return contract.None{}, s.copyFrom(ctx, j, sourceDisk, from, opts)
	})
	return err
}

// copyFrom copies the label files of a directory, and yields to the proofs of both disks. Data that does not match the
// task is no error: it is skipped with a warning.
func (s *Service) copyFrom(
	ctx context.Context, j *job, sourceDisk *disk, from postdata.Dir, opts *postdata.Options,
) error {
	logSkipped := func(err error) {
		s.deps.Log.Warn("PoST data cannot be copied; computing the labels", "smesher", opts.NodeID, "err", err)
	}
	data, _, _, readErr := sourceDisk.readData(from)
	matchesTask := data.Node == opts.NodeID && data.Commitment == opts.CommitmentATX && data.Units == opts.NumUnits
	if usable := readErr == nil && matchesTask; !usable {
		logSkipped(flawAt(from.String(), cmp.Or(readErr, errOtherData)))
		return nil
	}
	err := postdata.Copy(ctx, from, opts.Dir, postdata.CopyConfig{
		Scrypt:   s.params.Scrypt,
		Progress: j.done.Store,
		Skipped:  logSkipped,
		Yield: func(ctx context.Context) {
			s.waitForProofs(ctx, sourceDisk)
			s.waitForProofs(ctx, j.disk)
		},
	})
	if _, mismatch := errors.AsType[*postdata.MismatchError](err); mismatch {
		logSkipped(err) // the target has other data, such as a copy that an earlier drain has left
		return nil
	}
	return err
}

var errOtherData = errors.New("it has other data than the node knows")
