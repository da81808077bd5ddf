package postworker

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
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
