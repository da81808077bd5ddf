package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

// errResized stops a task that reads data whose size changes. It is repeated at once.
var errResized = errors.New("the size of the data has changed")

// resize gives existing data the size of a task, and reports whether it is complete then. The data can be proved all
// the time, and changes its size only between two proofs.
func (s *Service) resize(ctx context.Context, j *job, o *postdata.Options) (complete bool, _ error) {
	data, _, _, err := j.disk.data(o.Dir)
	switch {
	case errors.Is(err, postdata.ErrMetadataMissing), err == nil && data.Units == o.NumUnits && data.Growing == 0:
		return false, nil
	case err == nil && data.Units < o.NumUnits:
		err = postdata.Grow(ctx, *o)
	}
	proof := func(other *job) bool { return other.task.Kind == contract.PostProve && other.task.Node == o.NodeID }
	switch {
	case err != nil:
		return false, err
	case ctx.Err() != nil: // the request may have been withdrawn
		return false, context.Cause(ctx)
	case s.running.has(proof): // the queue assigns the task again after the proof
		return false, fmt.Errorf("%w: %s is being proved", postdata.ErrLocked, o.Dir)
	}
	reader := func(other *job) bool {
		return proof(other) || other.task.Kind == contract.PostCheck && other.task.Node == o.NodeID
	}
	s.running.stopMatching(reader, errResized)
	if err := postdata.SetUnits(o.Dir, o.NumUnits); err != nil {
		return false, err
	}
	s.running.stopMatching(reader, errResized) // it has begun in between
	s.deps.Log.Info("PoST data resized", "smesher", o.NodeID, "dir", o.Dir, "from", data.Units, "units", o.NumUnits)
	data, _, _, err = j.disk.data(o.Dir)
	return data.Complete, err
}

// copyLabels copies what the task's source can provide, if that is a disk of this worker. The rest is computed.
func (s *Service) copyLabels(ctx context.Context, j *job, o *postdata.Options, source string) error {
	at := slices.IndexFunc(s.disks, func(d *disk) bool {
		return source != "" && contract.DiskName(d.offered()) == source
	})
	if at < 0 {
		return nil
	}
	old := s.disks[at]
	from, err := old.of(ctx, o.NodeID)
	if err != nil {
		return err
	}
	skipped := func(err error) {
		s.deps.Log.Warn("PoST data cannot be copied; computing the labels", "smesher", o.NodeID, "err", err)
	}
	_, err = diskwatch.Run(ctx, from.String(), s.cfg.DiskTimeout, func(ctx context.Context) (contract.None, error) {
		data, _, _, err := old.data(from)
		if err != nil || data.Node != o.NodeID || data.Commitment != o.CommitmentATX || data.Units != o.NumUnits {
			skipped(flawAt(from.String(), cmp.Or(err, errOtherData)))
			return contract.None{}, nil // the labels are computed
		}
		yieldSource, yieldTarget := s.yield(&job{mount: mount{disk: old}}), s.yield(j)
		err = postdata.Copy(ctx, from, o.Dir, postdata.CopyConfig{
			Yield:    func(ctx context.Context) { yieldSource(ctx); yieldTarget(ctx) },
			Progress: j.done.Store, Skipped: skipped, Scrypt: s.params.Scrypt,
		})
		if _, other := errors.AsType[*postdata.MismatchError](err); other { // as the copy of an earlier drain
			skipped(err)
			err = nil
		}
		return contract.None{}, err
	})
	return err
}

var errOtherData = errors.New("it has other data than the node knows")
